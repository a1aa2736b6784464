/**
 * Runs the tests. A file's name decides its suite: `*.slow.test.ts`, `*.release.test.ts`, or else the quick one.
 *
 *     npm test [-- PART…]                 the quick suite, with a sample of each series of cases
 *     npm test -- --suite slow [PART…]    the slow suite, with the same sample
 *     npm run test:all [-- PART…]         both, with every case
 *     npm run test:release [-- PART…]     the release suite
 *
 * Parts choose the files whose paths contain one. A whole path also chooses a file of another suite. `--strict` fails on a
 * skipped test that is not allowed to skip, `--record` saves the durations, and `--list` prints what would run.
 * `npm run test:explore` is `test:all` with a new seed, or that of `--seed`.
 */
import './no-public-dht.ts';
import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { bundleCode } from './bundle-code.ts';
import { whyAllowed } from './test/allowed-skips.ts';
import { readDurations, recordDurations, tableOf } from './test/durations.ts';
import { cpuSeconds, descendantsSeconds } from './test/processor-time.ts';
import type { FileResult } from './test/run-files.ts';
import { runJob } from './test/run-job.ts';
import { idleCores, schedule } from './test/schedule.ts';
import { chooseTests, findTests, jobsOf, suiteOf, suites } from './test/test-files.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const cache = join(root, 'node_modules/.cache/murmuration');
/** Of one file. It only ends a hang. */
const timeoutMs = 60 * 60_000;
const slowestShown = 20;

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

const flag = { type: 'boolean', default: false } as const;
const { values, positionals: parts } = parseArgs({
  options: {
    suite: { type: 'string', default: 'quick' },
    'every-case': flag,
    explore: flag,
    seed: { type: 'string' },
    strict: flag,
    record: flag,
    list: flag,
  },
  allowPositionals: true,
});
if (values.seed !== undefined && !(values.explore && /^\d{1,9}$/.test(values.seed)))
  refuse('--seed takes a whole number of up to nine digits: npm run test:explore -- --seed 7');
const named = values.suite.split(',');
if (!named.every((name) => suites.some((suite) => suite === name)))
  refuse(`--suite takes ${suites.join(', ')}, or several of them with commas.`);
const newSeed = values.explore ? (values.seed ?? `${randomInt(2, 1e9)}`) : undefined;

if (newSeed === undefined) delete process.env.MURMURATION_TEST_SEED;
else process.env.MURMURATION_TEST_SEED = newSeed;
// Tests load onnxruntime by themselves; the engine does this on its own.
process.env.ORT_DISABLE_TELEMETRY = '1';
// PyTorch's idle threads would spin, on a core that another job needs.
process.env.OMP_WAIT_POLICY ??= 'PASSIVE';
process.env.MURMURATION_TESTS = values['every-case'] ? 'all' : 'sample';
// Every file, and every process that it starts, would otherwise strip and compile the same modules: half of a start.
process.env.NODE_COMPILE_CACHE ??= join(cache, 'compiled');

const testFiles = findTests(root);
const chosen = await chooseTests(root, testFiles, { suites: named, parts });
const unmatched = parts.filter((part) => !chosen.some((test) => test.includes(part)));
if (unmatched.length > 0)
  refuse(
    `No ${named.join(' or ')} test has ${unmatched.join(' or ')} in its path. Name its suite with --suite, or give its whole path.`,
  );
if (values.list) {
  await new Promise((written) => process.stdout.write(chosen.map((test) => `${test}\n`).join(''), written));
  process.exit();
}

const failuresOf = ({ file, passed, failures, skips }: FileResult): string[] => [
  ...failures,
  ...(passed + failures.length + skips.length === 0 ? [`✖ ${file}\nThe file ran no test.\n`] : []),
  ...skips
    .filter((skip) => values.strict && whyAllowed(skip) === undefined)
    .map(
      ({ name, reason }) =>
        `✖ ${name}\n  ${file}\nSkipped: ${reason || 'no reason given'}. Provide what the test needs, or list it in scripts/test/allowed-skips.ts.\n`,
    ),
];

if (newSeed !== undefined) console.log(`exploring with --seed ${newSeed}`);
const startedMs = performance.now();
const results: FileResult[] = [];
const shared = mkdtempSync(join(tmpdir(), 'murmuration-tests-'));
process.env.MURMURATION_TEST_SHARED = shared;
const command = join(cache, `command-${process.pid}`);
process.once('exit', () => {
  for (const folder of [shared, command]) rmSync(folder, { recursive: true, force: true });
});
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));
// The quick tests of other packages never start the command, and bundling takes longer than they do.
if (chosen.some((test) => suiteOf(test) !== 'quick' || /^(test|packages\/cli)\//.test(test))) {
  await bundleCode(command);
  writeFileSync(join(command, 'package.json'), '{ "type": "module" }');
  process.env.MURMURATION_TEST_COMMAND = join(command, 'murmur.js');
}

const durations = readDurations();
const jobs = jobsOf(chosen, (test) => durations.get(test)?.seconds);
await schedule(jobs, { cores: availableParallelism(), idleCores }, async (files) => {
  for await (const result of runJob(root, files, timeoutMs)) {
    const { file, passed, seconds, printed } = result;
    const failures = failuresOf(result);
    results.push(result);
    console.log(
      `${failures.length > 0 ? '✖' : '✔'} ${file}  ${passed} passed, ${seconds.toFixed(1)} s, ${result.cpuSeconds.toFixed(1)} s CPU`,
    );
    if (failures.length > 0) console.log(`\n${failures.join('\n')}${printed}`);
  }
});

if (values.record) recordDurations(testFiles, results);
console.log(
  `\n${tableOf(results)
    .slice(0, 1 + slowestShown)
    .join('\n')}`,
);
const skips = results.flatMap((result) => result.skips);
if (skips.length > 0) console.log('\nskipped');
for (const skip of skips) console.log(`  ${skip.name} (${whyAllowed(skip) ?? skip.reason})`);
const failures = results.flatMap(failuresOf);
if (failures.length > 0) console.log(`\nwhat failed\n\n${failures.join('\n')}`);
if (newSeed !== undefined)
  for (const { file } of results.filter((result) => failuresOf(result).length > 0))
    console.log(`replay: npm run test:explore -- --seed ${newSeed} "${file}"`);
const passed = results.reduce((sum, result) => sum + result.passed, 0);
console.log(`\n${results.length} files in ${((performance.now() - startedMs) / 60_000).toFixed(1)} minutes`);
if (process.platform === 'linux') {
  // npm's shell has run the build before this script.
  const buildSeconds = process.env.npm_lifecycle_event ? descendantsSeconds(process.ppid) : 0;
  console.log(`${((buildSeconds + cpuSeconds()) / 60).toFixed(1)} processor minutes, with any build`);
}
console.log(`${passed} passed, ${failures.length} failed, ${skips.length} skipped`);
process.exitCode = failures.length > 0 ? 1 : 0;

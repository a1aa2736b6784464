/**
 * `npm test [-- PART…]` runs the tests whose paths contain one of the parts, by default all. It leaves out
 * `*.slow.test.ts` unless a part is the file's whole path. `--strict` fails on a skipped test that is not allowed to
 * skip. `npm run test:all` adds the slow tests, and leaves out those that have passed with the files that they depend on;
 * `--fresh` runs them, too. `--record` saves the durations, and `--list` prints what would run.
 */
import './no-public-dht.ts';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { bundleCode } from './bundle-code.ts';
import { whyAllowed } from './test/allowed-skips.ts';
import { createDependencies } from './test/dependencies.ts';
import { readDurations, recordDurations, tableOf } from './test/durations.ts';
import { openPassedBefore } from './test/passed-before.ts';
import type { FileResult } from './test/run-files.ts';
import { runJob } from './test/run-job.ts';
import { idleCores, schedule } from './test/schedule.ts';
import { checkoutFiles, fileOf, findTests, isSlow, jobsOf, testsIn } from './test/test-files.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const cache = join(root, 'node_modules/.cache/murmuration');
/** Of one file. They only end a hang. */
const timeoutMs = { quick: 5 * 60_000, slow: 60 * 60_000 } as const;
const slowestShown = 20;
/** What every test depends on: the versions of libraries and tools, the build, and this runner. */
const sharedInput =
  /^(package.*json|tsconfig.*|scripts\/(test|test\/.*|bundle-code|build-page|own-state|no-public-dht|python)\.(ts|mjs))$/;

const flag = { type: 'boolean', default: false } as const;
const { values, positionals: parts } = parseArgs({
  options: { all: flag, fresh: flag, strict: flag, record: flag, list: flag },
  allowPositionals: true,
});

// Tests load onnxruntime by themselves; the engine does this on its own.
process.env.ORT_DISABLE_TELEMETRY = '1';
// PyTorch's idle threads would spin, on a core that another job needs.
process.env.OMP_WAIT_POLICY ??= 'PASSIVE';
process.env.MURMURATION_TESTS = values.all ? 'all' : 'sample';
// Every file, and every process that it starts, would otherwise strip and compile the same modules: half of a start.
process.env.NODE_COMPILE_CACHE ??= join(cache, 'compiled');

const named = findTests(root)
  .filter((file) => parts.length === 0 || parts.some((part) => file.includes(fileOf(part))))
  .filter((file) => values.all || !isSlow(file) || parts.map(fileOf).includes(file));
const matching = (await Promise.all(named.map((file) => testsIn(root, file))))
  .flat()
  .filter((test) => parts.length === 0 || parts.some((part) => test.includes(part)));
if (matching.length === 0) {
  console.error(`No test file has ${parts.join(' or ')} in its path. Slow files need their whole path.`);
  process.exit(1);
}

const checkout = checkoutFiles(root);
const dependenciesOf = createDependencies(root, checkout);
const sharedInputs = checkout.filter((file) => sharedInput.test(file));
const inputs = new Map(matching.map((test) => [test, [...sharedInputs, ...dependenciesOf(fileOf(test))]]));
const passedBefore = values.all ? openPassedBefore(root, inputs) : undefined;
const chosen = matching.filter((test) => values.fresh || !passedBefore?.has(test));
if (chosen.length < matching.length)
  console.log(
    `${matching.length - chosen.length} files have passed and are unaffected; --fresh runs them again`,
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

const startedMs = performance.now();
const results: FileResult[] = [];
if (chosen.some((test) => inputs.get(test)?.includes('packages/cli/test/murmur-process.ts'))) {
  const folder = join(cache, 'command');
  await bundleCode(folder);
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  process.env.MURMURATION_TEST_COMMAND = join(folder, 'murmur.js');
}
const shared = mkdtempSync(join(tmpdir(), 'murmuration-tests-'));
process.env.MURMURATION_TEST_SHARED = shared;
process.once('exit', () => rmSync(shared, { recursive: true, force: true }));
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1));

const durations = readDurations();
const jobs = jobsOf(chosen, (test) => durations.get(test)?.seconds);
await schedule(jobs, { cores: availableParallelism(), idleCores }, async (files) => {
  const isLong = values.all || files.some(isSlow);
  for await (const result of runJob(root, files, isLong ? timeoutMs.slow : timeoutMs.quick)) {
    const { file, passed, seconds, skips, printed } = result;
    const failures = failuresOf(result);
    results.push(result);
    console.log(
      `${failures.length > 0 ? '✖' : '✔'} ${file}  ${passed} passed, ${seconds.toFixed(1)} s, ${result.cpuSeconds.toFixed(1)} s CPU`,
    );
    if (failures.length > 0) console.log(`\n${failures.join('\n')}${printed}`);
    passedBefore?.record(file, failures.length === 0 && skips.every(whyAllowed));
  }
});

if (values.record) recordDurations(findTests(root), results);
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
const passed = results.reduce((sum, result) => sum + result.passed, 0);
console.log(`\n${results.length} files in ${((performance.now() - startedMs) / 60_000).toFixed(1)} minutes`);
console.log(`${passed} passed, ${failures.length} failed, ${skips.length} skipped`);
process.exitCode = failures.length > 0 ? 1 : 0;

/**
 * `npm test` runs the first tier, and `npm test -- --rest` the other tests, except `*.slow.test.ts`. `npm test -- PART…`
 * runs those of both tiers whose paths contain a part, and a slow file if a part is its whole path.
 *
 * `npm run test:all` adds the slow tests, and leaves out those that have passed with the files that they depend on;
 * `--fresh` runs them, too. `npm run test:explore` runs those that draw cases, with a new seed or that of `--seed`.
 *
 * `--strict` fails on a skipped test that is not allowed to skip. `--record` saves the durations, and `--list` prints what
 * would run.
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
import { createDependencies } from './test/dependencies.ts';
import { readDurations, recordDurations, tableOf } from './test/durations.ts';
import { firstTier } from './test/first-tier.ts';
import { openPassedBefore } from './test/passed-before.ts';
import { cpuSeconds, descendantsSeconds } from './test/processor-time.ts';
import type { FileResult } from './test/run-files.ts';
import { runJob } from './test/run-job.ts';
import { idleCores, schedule } from './test/schedule.ts';
import { checkoutFiles, fileOf, findTests, isSlow, jobsOf, testsIn } from './test/test-files.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const cache = join(root, 'node_modules/.cache/murmuration');
/** Of one file. They only end a hang: a busy machine needs five times the two minutes of the longest quick file. */
const timeoutMs = { quick: 20 * 60_000, slow: 60 * 60_000 } as const;
const slowestShown = 20;
/** What every test depends on: the versions of libraries and tools, the build, and this runner. */
const sharedInput =
  /^(package.*json|tsconfig.*|scripts\/(test|test\/.*|bundle-code|build-page|own-state|no-public-dht|python)\.(ts|mjs))$/;

const flag = { type: 'boolean', default: false } as const;
const { values, positionals: parts } = parseArgs({
  options: {
    all: flag,
    rest: flag,
    explore: flag,
    seed: { type: 'string' },
    fresh: flag,
    strict: flag,
    record: flag,
    list: flag,
  },
  allowPositionals: true,
});
if (values.seed !== undefined && !(values.explore && /^\d{1,9}$/.test(values.seed))) {
  console.error('--seed takes a whole number of up to nine digits: npm run test:explore -- --seed 7');
  process.exit(2);
}
const cases = values.all ? 'all' : 'sample';
const newSeed = values.explore ? (values.seed ?? `${randomInt(2, 1e9)}`) : undefined;

if (newSeed === undefined) delete process.env.MURMURATION_TEST_SEED;
else process.env.MURMURATION_TEST_SEED = newSeed;
// Tests load onnxruntime by themselves; the engine does this on its own.
process.env.ORT_DISABLE_TELEMETRY = '1';
// PyTorch's idle threads would spin, on a core that another job needs.
process.env.OMP_WAIT_POLICY ??= 'PASSIVE';
process.env.MURMURATION_TESTS = cases;
// Every file, and every process that it starts, would otherwise strip and compile the same modules: half of a start.
process.env.NODE_COMPILE_CACHE ??= join(cache, 'compiled');

const testFiles = findTests(root);
const sampled = readDurations('sample');
const first = firstTier(
  testFiles.filter((file) => !isSlow(file)),
  (file) => sampled.get(file)?.cpuSeconds,
);
const isFirstTier = !values.all && !values.rest && parts.length === 0;
const checkout = checkoutFiles(root);
const importsOf = createDependencies(root, checkout, { onlyNamed: true });

const named = testFiles
  .filter((file) => (first.has(file) ? !values.rest : !isFirstTier))
  .filter((file) => parts.length === 0 || parts.some((part) => file.includes(fileOf(part))))
  .filter((file) => values.all || !isSlow(file) || parts.map(fileOf).includes(file))
  .filter((file) => !values.explore || importsOf(file).has('test/seed.ts'));
const matching = (await Promise.all(named.map((file) => testsIn(root, file))))
  .flat()
  .filter((test) => parts.length === 0 || parts.some((part) => test.includes(part)));
if (matching.length === 0) {
  const hint = values.explore
    ? 'Only tests that use test/seed.ts explore.'
    : 'Slow files need their whole path.';
  console.error(`No test file has ${parts.join(' or ')} in its path. ${hint}`);
  process.exit(1);
}

const dependenciesOf = createDependencies(root, checkout);
const sharedInputs = checkout.filter((file) => sharedInput.test(file));
const inputs = new Map(matching.map((test) => [test, [...sharedInputs, ...dependenciesOf(fileOf(test))]]));
const passedBefore = values.all && !values.explore ? openPassedBefore(root, inputs) : undefined;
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

if (newSeed !== undefined) console.log(`exploring with --seed ${newSeed}`);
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

const durations = readDurations(cases);
const jobs = jobsOf(chosen, (test) => (durations.get(test) ?? sampled.get(test))?.seconds);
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

if (values.record) recordDurations(cases, testFiles, results);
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
if (isFirstTier) console.log('\nThis was the first tier. `npm test -- --rest` runs the second.');
const passed = results.reduce((sum, result) => sum + result.passed, 0);
console.log(`\n${results.length} files in ${((performance.now() - startedMs) / 60_000).toFixed(1)} minutes`);
if (process.platform === 'linux') {
  // npm's shell has run the build before this script.
  const buildSeconds = process.env.npm_lifecycle_event ? descendantsSeconds(process.ppid) : 0;
  console.log(`${((buildSeconds + cpuSeconds()) / 60).toFixed(1)} processor minutes, with any build`);
}
console.log(`${passed} passed, ${failures.length} failed, ${skips.length} skipped`);
process.exitCode = failures.length > 0 ? 1 : 0;

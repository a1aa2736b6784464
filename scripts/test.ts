/**
 * `npm test [-- PART…]` runs the tests whose paths contain one of the parts, by default all. It leaves out
 * `*.slow.test.ts` unless a part is the file's whole path. `--strict` fails on a skipped test that is not allowed to
 * skip. `npm run test:all` adds the slow tests and resumes where it was stopped; `--fresh` starts over.
 */
import './no-public-dht.ts';
import { writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { bundleCode } from './bundle-code.ts';
import { whyAllowed } from './test/allowed-skips.ts';
import { runInLanes } from './test/lanes.ts';
import { openPassedBefore } from './test/passed-before.ts';
import { type FileResult, runFiles } from './test/run-files.ts';
import { batchesOf, findTests, isSlow, startsPeers } from './test/test-files.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const cache = join(root, 'node_modules/.cache/murmuration');
/** Of one file. They only end a hang. */
const timeoutMs = { quick: 5 * 60_000, slow: 60 * 60_000 } as const;
const slowestShown = 20;

const flag = { type: 'boolean', default: false } as const;
const { values, positionals: parts } = parseArgs({
  options: { all: flag, fresh: flag, strict: flag },
  allowPositionals: true,
});

const passedBefore = values.all ? openPassedBefore(root, values.fresh) : undefined;
const matching = findTests(root)
  .filter((file) => parts.length === 0 || parts.some((part) => file.includes(part)))
  .filter((file) => values.all || !isSlow(file) || parts.includes(file));
if (matching.length === 0) {
  console.error(`No test file has ${parts.join(' or ')} in its path. Slow files need their whole path.`);
  process.exit(1);
}
const chosen = matching
  .filter((file) => !passedBefore?.files.has(file))
  // Long files first, so that no lane is left alone with one at the end.
  .sort((a, b) => Number(isSlow(b)) - Number(isSlow(a)));
if (chosen.length < matching.length)
  console.log(`${matching.length - chosen.length} files passed before; --fresh runs them again`);

// Tests load onnxruntime by themselves; the engine does this on its own.
process.env.ORT_DISABLE_TELEMETRY = '1';
process.env.MURMURATION_TESTS = values.all ? 'all' : 'sample';
// Every file, and every process that it starts, would otherwise strip and compile the same modules: half of a start.
process.env.NODE_COMPILE_CACHE ??= join(cache, 'compiled');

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
const { peers = [], pure = [] } = Object.groupBy(chosen, (file) =>
  startsPeers(join(root, file)) ? 'peers' : 'pure',
);
if (peers.length > 0) {
  const folder = join(cache, 'command');
  await bundleCode(folder);
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  process.env.MURMURATION_TEST_COMMAND = join(folder, 'murmur.js');
}
const queues = { peers: batchesOf(peers), pure: batchesOf(pure) };
await runInLanes(queues, availableParallelism(), async (files) => {
  const isLong = values.all || files.some(isSlow);
  for await (const result of runFiles(root, files, isLong ? timeoutMs.slow : timeoutMs.quick)) {
    const { file, passed, seconds, skips, printed } = result;
    const failures = failuresOf(result);
    results.push(result);
    console.log(`${failures.length > 0 ? '✖' : '✔'} ${file}  ${passed} passed, ${seconds.toFixed(1)} s`);
    if (failures.length > 0) console.log(`\n${failures.join('\n')}${printed}`);
    else if (skips.every(whyAllowed)) passedBefore?.add(file);
  }
});

console.log('\nthe slowest files, s');
for (const { file, seconds } of results.sort((a, b) => b.seconds - a.seconds).slice(0, slowestShown))
  console.log(`${seconds.toFixed(1).padStart(7)}  ${file}`);
const skips = results.flatMap((result) => result.skips);
if (skips.length > 0) console.log('\nskipped');
for (const skip of skips) console.log(`  ${skip.name} (${whyAllowed(skip) ?? skip.reason})`);
const failures = results.flatMap(failuresOf);
if (failures.length > 0) console.log(`\nwhat failed\n\n${failures.join('\n')}`);
const passed = results.reduce((sum, result) => sum + result.passed, 0);
console.log(`\n${results.length} files in ${((performance.now() - startedMs) / 60_000).toFixed(1)} minutes`);
console.log(`${passed} passed, ${failures.length} failed, ${skips.length} skipped`);
process.exitCode = failures.length > 0 ? 1 : 0;

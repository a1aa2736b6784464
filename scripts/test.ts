/**
 * `npm test [-- PART…]`: runs the tests whose paths contain one of the parts, by default all but those that are slow by
 * nature; naming a whole path runs those, too. `npm run test:all` adds them, says which they are, and goes on where it
 * was stopped; `--fresh` begins anew.
 */
import { appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { run } from 'node:test';
import { fileURLToPath } from 'node:url';
import { inspect, parseArgs } from 'node:util';
import { hashFiles } from './hash-files.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const passedFile = join(root, 'node_modules/.cache/murmuration/passed-tests.jsonl');
/** Of one file, in `npm test` and in `test:all`. */
const timeoutMs = { sample: 5 * 60_000, all: 30 * 60_000 } as const;
const slowestShown = 20;

const { values, positionals: parts } = parseArgs({
  options: { all: { type: 'boolean', default: false }, fresh: { type: 'boolean', default: false } },
  allowPositionals: true,
});

const filesIn = (folder: string, pattern: RegExp): string[] =>
  readdirSync(join(root, folder), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(root, join(parentPath, name)).replaceAll('\\', '/'))
    .filter((path) => pattern.test(path) && !/(^|\/)(node_modules|dist)\//.test(path));

/** Networks and processes first: they wait a lot, and whoever waits at the end waits alone. */
const order = [/^test\/[^/]+$/, /^packages\/cli/, /^packages\/peer/, /^packages\/engine/];
const rank = (file: string): number => {
  const at = order.findIndex((first) => first.test(file));
  return at < 0 ? order.length : at;
};
const tests = [...filesIn('test', /\.test\.ts$/), ...filesIn('packages', /\/test\/.*\.test\.ts$/)]
  .filter((file) => parts.length === 0 || parts.some((part) => file.includes(part)))
  .sort((a, b) => rank(a) - rank(b) || (a < b ? -1 : 1));
const isSlow = (file: string): boolean => file.endsWith('.slow.test.ts');

/** What `test:all` has passed already, if nothing changed since. */
function passedBefore(): ReadonlySet<string> {
  const source = hashFiles(root, [
    ...filesIn('packages', /\.(ts|js|json)$/),
    ...filesIn('scripts', /./),
    ...filesIn('test', /./),
  ]);
  const [first, ...lines] = existsSync(passedFile) ? readFileSync(passedFile, 'utf8').trim().split('\n') : [];
  if (first === source && !values.fresh) return new Set(lines);
  rmSync(passedFile, { force: true });
  mkdirSync(dirname(passedFile), { recursive: true });
  appendFileSync(passedFile, `${source}\n`);
  return new Set();
}

function describeAll(passed: ReadonlySet<string>): void {
  const sampled = tests.filter((file) => /\bthorough\.ts'/.test(readFileSync(join(root, file), 'utf8')));
  console.log('beyond `npm test` this runs:');
  for (const file of tests.filter(isSlow)) console.log(`  ${file}`);
  console.log('and all cases, not a sample, of:');
  for (const file of sampled) console.log(`  ${file}`);
  if (passed.size > 0)
    console.log(`${passed.size} files passed before and are not run again (--fresh runs them)`);
}

const passed = values.all ? passedBefore() : new Set<string>();
if (values.all) describeAll(passed);
const chosen = tests.filter(
  (file) => !passed.has(file) && (values.all || !isSlow(file) || parts.includes(file)),
);
if (chosen.length === 0) {
  console.error(
    passed.size > 0 ? 'everything passed before' : `no test file has ${parts.join(' or ')} in its path`,
  );
  process.exit(passed.size > 0 ? 0 : 1);
}

// Tests load onnxruntime by themselves; the engine does this on its own.
process.env.ORT_DISABLE_TELEMETRY = '1';
process.env.MURMURATION_TESTS = values.all ? 'all' : 'sample';
// Every file, and every process that it starts, would otherwise strip and compile the same modules: half of a start.
process.env.NODE_COMPILE_CACHE ??= join(root, 'node_modules/.cache/murmuration/compiled');
const startedMs = performance.now();
const durations: { readonly file: string; readonly seconds: number }[] = [];
/** What each file printed, shown if it fails. */
const printed = new Map<string, string>();
const counts = { passed: 0, failed: 0, skipped: 0 };
/** Shown where they happen and once more at the end, for whoever sees only that. */
const failures: string[] = [];
const events = run({
  files: chosen.map((file) => join(root, file)),
  concurrency: availableParallelism(),
  execArgv: ['--import', new URL('own-state.ts', import.meta.url).href],
  timeout: values.all ? timeoutMs.all : timeoutMs.sample,
});
for await (const { type, data } of events) {
  if (type === 'test:fail' && data.details.error.failureType !== 'subtestsFailed') {
    const { cause } = data.details.error;
    const failure = `✖ ${data.name}\n  ${relative(root, data.file ?? '')}:${data.line}\n${inspect(cause)}\n`;
    failures.push(failure);
    console.log(`\n${failure}`);
  }
  if (type === 'test:stdout' || type === 'test:stderr')
    printed.set(data.file ?? '', `${printed.get(data.file ?? '') ?? ''}${data.message}`);
  if (type !== 'test:summary' || data.file === undefined) continue;
  const file = relative(root, data.file).replaceAll('\\', '/');
  const seconds = data.duration_ms / 1_000;
  durations.push({ file, seconds });
  counts.passed += data.counts.passed;
  counts.failed += data.counts.failed + data.counts.cancelled;
  counts.skipped += data.counts.skipped;
  console.log(`${data.success ? '✔' : '✖'} ${file}  ${data.counts.tests} tests, ${seconds.toFixed(1)} s`);
  if (values.all && data.success) appendFileSync(passedFile, `${file}\n`);
  if (!data.success) {
    process.exitCode = 1;
    console.log(printed.get(data.file) ?? '');
  }
  printed.delete(data.file);
}

console.log('\nthe slowest files, s');
for (const { file, seconds } of durations.sort((a, b) => b.seconds - a.seconds).slice(0, slowestShown))
  console.log(`${seconds.toFixed(1).padStart(7)}  ${file}`);
console.log(
  `\n${durations.length} files in ${((performance.now() - startedMs) / 60_000).toFixed(1)} minutes`,
);
if (failures.length > 0) console.log(`\nwhat failed\n\n${failures.join('\n')}`);
console.log(`${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);

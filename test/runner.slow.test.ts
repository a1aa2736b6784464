/** The test runner itself: a fault in it would turn every other test green. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { whyAllowed } from '../scripts/test/allowed-skips.ts';
import { runJob } from '../scripts/test/run-job.ts';
import { schedule } from '../scripts/test/schedule.ts';
import { chooseTests, jobsOf } from '../scripts/test/test-files.ts';
import { until } from './until.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-runner-'));
after(() => rmSync(folder, { recursive: true, force: true }));

async function resultsOf(codes: string[], timeoutMs = 120_000) {
  const files = codes.map((_, index) => `${index}.mjs`);
  for (const [index, file] of files.entries())
    writeFileSync(join(folder, file), `import { after, describe, test } from 'node:test';\n${codes[index]}`);
  return Array.fromAsync(runJob(folder, files, timeoutMs));
}
const good = `test('good', () => {});`;
const failed = async (...codes: string[]) =>
  (await resultsOf(codes)).map(({ failures }) => failures.length > 0);

test('runFiles reports passes, failures and every kind of skip', async () => {
  const [{ passed, failures, skips }] = await resultsOf([
    `
    describe('suite', () => {
      test('good', () => {});
      test('bad', () => { throw new Error('broken'); });
    });
    describe('browser', { skip: 'no Chromium' }, () => test('never', () => {}));
    test('late', (t) => t.skip('no model'));
    test('known', { expectFailure: true }, () => { throw new Error('broken'); });
    test.todo('later');`,
  ]);
  assert.equal(passed, 1);
  assert.equal(failures.length, 1);
  assert.match(failures[0], /✖ bad.*broken/s);
  assert.deepEqual(
    skips.map(({ name, reason }) => `${name}: ${reason}`),
    ['browser: no Chromium', 'late: no model', 'known: ', 'later: '],
  );
  assert.ok(!skips.some(whyAllowed));
});

test('runFiles blames the file that does not load or whose hook fails, and runs the others', async () => {
  const hook = `${good} after(() => { throw new Error('hook'); });`;
  assert.deepEqual(await failed(`await import('./missing.mjs');`, good, hook, good), [
    true,
    false,
    true,
    false,
  ]);
});

test('runFiles fails on an early exit, an exit code, a late error and a hang', async () => {
  assert.deepEqual(await failed(`test('exits', () => process.exit(0));`, good), [true, true]);
  assert.deepEqual(await failed(`test('good', () => { process.exitCode = 3; });`), [true]);
  const late = `test('good', () => { setImmediate(() => { throw new Error('late'); }); });`;
  assert.ok((await failed(late, good)).includes(true));
  const [hung] = await resultsOf([`${good} setInterval(() => {}, 1_000);`], 500);
  assert.match(hung.failures.join(), /timed out/);
});

test('runFiles gives each file the original environment and its own state directory', async () => {
  const code = `test('prints', () => {
    console.log(JSON.stringify([process.env.LEFT, process.env.XDG_STATE_HOME]));
    process.env.LEFT = 'behind';
  });`;
  const printed = (await resultsOf([code, code])).map((result) => result.printed).join('');
  const [first, second] = printed
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  assert.equal(second[0], null);
  assert.notEqual(first[1], second[1]);
});

test('keys, run ids and noise repeat in each run of a file, whatever ran before it, and differ between its processes', async () => {
  const module = (path) => JSON.stringify(new URL(`../packages/${path}.ts`, import.meta.url));
  writeFileSync(
    join(folder, 'draw.mjs'),
    `import { noisyCount } from ${module('budget/src/noisy-count')};
    import { freshNonce } from ${module('peer/src/create-run')};
    import { newKeyText } from ${module('store/src/identity')};
    import { secretUniform } from ${module('training/src/private/secret-random')};
    const { count } = noisyCount(1e6, { epsilon: 0.05, delta: 1e-6, unit: 'row' }, '');
    console.log(JSON.stringify([count, freshNonce(), newKeyText(), secretUniform()]));`,
  );
  const drawing = `await import('./draw.mjs?last');
    const { execFileSync } = await import('node:child_process');
    const words = ['--conditions=murmuration-source', import.meta.dirname + '/draw.mjs'];
    test('draws', () => void console.log(String(execFileSync(process.execPath, words)).trim()));`;
  const drawsAfter = async (first) =>
    (await resultsOf([first, drawing]))
      .flatMap(({ printed }) => printed.match(/^\[.*/gm) ?? [])
      .slice(-2)
      .map((line) => JSON.parse(line));
  const [own, child] = await drawsAfter(good);
  assert.deepEqual(await drawsAfter(`await import('./draw.mjs'); ${good}`), [own, child]);
  for (const [index, value] of own.entries()) assert.notEqual(child[index], value);
});

test('runJob ends the processes that a file leaves behind', {
  skip: process.platform !== 'linux',
}, async () => {
  const [{ printed }] = await resultsOf([
    `import { spawn } from 'node:child_process';
    test('leaks', () => { const child = spawn('sleep', ['600'], { stdio: 'ignore' }); child.unref(); console.log(child.pid); });`,
  ]);
  assert.match(printed, /^\d+\n$/);
  await until('the process has ended', () =>
    readFile(`/proc/${Number(printed)}/stat`, 'utf8').then(
      (stat) => stat.includes(') Z'),
      () => true,
    ),
  );
});

test('each row of a file is a test that runs only that row', async () => {
  writeFileSync(join(folder, 'table.rows.ts'), `export const rows = ['plain a', 'private a'];`);
  writeFileSync(
    join(folder, 'table.test.ts'),
    `import { test } from 'node:test';
    const { rowsOf } = await import(${JSON.stringify(new URL('rows.ts', import.meta.url))});
    import { rows } from './table.rows.ts';
    for (const row of rowsOf(import.meta.url, rows)) test(row, () => console.log(row));`,
  );
  const tests = await chooseTests(folder, ['table.test.ts'], { suites: ['quick'], parts: [] });
  const printed = [];
  for (const job of jobsOf(tests, () => 1))
    for await (const result of runJob(folder, job, 120_000)) printed.push(result.printed);
  assert.deepEqual(printed, ['plain a\n', 'private a\n']);
});

test('jobsOf puts the longest first, and lets the files of one package share a process, except release tests', () => {
  const seconds = {
    'packages/a/1': 2,
    'packages/a/2.slow.test.ts': 3,
    'packages/a/3': 300,
    'packages/a/4.release.test.ts': 4,
    'packages/b/1': 1,
  };
  assert.deepEqual(
    jobsOf([...Object.keys(seconds), 'test/new.release.test.ts'], (name) => seconds[name]),
    [
      ['packages/a/3'],
      ['test/new.release.test.ts'],
      ['packages/a/1', 'packages/a/2.slow.test.ts'],
      ['packages/a/4.release.test.ts'],
      ['packages/b/1'],
    ],
  );
});

test('chooseTests takes the suite from the end of a name, and a file of another suite only by its whole path', async () => {
  const files = ['a/release.test.ts', 'a/one.slow.test.ts', 'b/two.slow.test.ts', 'b/three.release.test.ts'];
  const choose = (suites, ...parts) => chooseTests(folder, files, { suites, parts });
  assert.deepEqual(await choose(['quick']), [files[0]]);
  assert.deepEqual(await choose(['quick', 'slow']), files.slice(0, 3));
  assert.deepEqual(await choose(['release']), [files[3]]);
  assert.deepEqual(await choose(['quick', 'slow'], 'b/'), [files[2]]);
  assert.deepEqual(await choose(['quick'], files[3], 'a/'), [files[0], files[3]]);
});

for (const [idle, most] of [
  [0, 2],
  [1, 4],
])
  test(`schedule runs every job once, and ${most} at a time if ${idle} of two cores is idle`, async () => {
    const jobs = [1, 2, 3, 4, 5, 6, 7];
    const [ended, together] = [[], []];
    await schedule(jobs, { cores: 2, idleCores: () => setImmediate(idle) }, async (job) => {
      together.push(job - ended.length);
      for (let turn = 0; turn < 10; turn++) await setImmediate();
      ended.push(job);
    });
    assert.deepEqual(ended, jobs);
    assert.equal(Math.max(...together), most);
  });

/** The test runner itself: a fault in it would turn every other test green. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { whyAllowed } from '../scripts/test/allowed-skips.ts';
import { runInLanes } from '../scripts/test/lanes.ts';
import { startsPeers } from '../scripts/test/test-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-runner-'));
after(() => rmSync(folder, { recursive: true, force: true }));

/** Node cannot run test files from within one, so `runFiles` gets a process of its own. */
const driver = join(folder, 'driver.mjs');
writeFileSync(
  driver,
  `import { runFiles } from '${new URL('../scripts/test/run-files.ts', import.meta.url)}';
  delete process.env.NODE_TEST_CONTEXT;
  console.log(JSON.stringify(await Array.fromAsync(runFiles(...JSON.parse(process.argv[2])))));`,
);

async function resultsOf(codes: string[], timeoutMs = 120_000) {
  const files = codes.map((_, index) => `${index}.mjs`);
  for (const [index, file] of files.entries())
    writeFileSync(join(folder, file), `import { after, describe, test } from 'node:test';\n${codes[index]}`);
  return JSON.parse(
    (await promisify(execFile)(process.execPath, [driver, JSON.stringify([folder, files, timeoutMs])]))
      .stdout,
  );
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

test('runInLanes runs every file once, and on two cores one file with peers at a time', async () => {
  const queues = { peers: ['peer 1', 'peer 2', 'peer 3'], pure: ['pure 1'] };
  const running = new Set<string>();
  const together: string[] = [];
  await runInLanes(queues, 2, async (file) => {
    running.add(file);
    together.push([...running].join());
    await setImmediate();
    await setImmediate();
    running.delete(file);
  });
  assert.deepEqual(together, ['peer 1', 'peer 1,pure 1', 'pure 1,peer 2', 'peer 3']);
});

test('startsPeers follows imports of test code', () => {
  const starts = (file: string) => startsPeers(fileURLToPath(new URL(`../${file}`, import.meta.url)));
  assert.ok(starts('packages/peer/test/peer.test.ts'));
  assert.ok(starts('packages/cli/test/commands.test.ts'));
  assert.ok(!starts('packages/delta/test/execute.test.ts'));
});

/** The test runner itself: a fault in it would turn every other test green. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { whyAllowed } from '../scripts/test/allowed-skips.ts';
import { runInLanes } from '../scripts/test/lanes.ts';
import { runFile } from '../scripts/test/run-file.ts';
import { startsPeers } from '../scripts/test/test-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-runner-'));
after(() => rmSync(folder, { recursive: true, force: true }));
// Node refuses to run test files from within one.
delete process.env.NODE_TEST_CONTEXT;

function resultOf(code: string, timeoutMs = 120_000) {
  writeFileSync(join(folder, 'a.mjs'), `import { describe, test } from 'node:test';\n${code}`);
  return runFile(folder, 'a.mjs', timeoutMs);
}

test('runFile reports passes, failures and every kind of skip', async () => {
  const { passed, failures, skips } = await resultOf(`
    describe('suite', () => {
      test('good', () => {});
      test('bad', () => { throw new Error('broken'); });
    });
    describe('browser', { skip: 'no Chromium' }, () => test('never', () => {}));
    test('late', (t) => t.skip('no model'));
    test.todo('later');`);
  assert.equal(passed, 1);
  assert.equal(failures.length, 1);
  assert.match(failures[0], /✖ bad.*broken/s);
  assert.deepEqual(
    skips.map(({ name, reason }) => `${name}: ${reason}`),
    ['browser: no Chromium', 'late: no model', 'later: '],
  );
  assert.ok(!skips.some(whyAllowed));
});

test('runFile fails a file that crashes, exits with an error or hangs', async () => {
  assert.equal((await resultOf(`await import('./missing.mjs');`)).failures.length, 1);
  assert.equal((await resultOf(`test('good', () => { process.exitCode = 3; });`)).failures.length, 1);
  assert.equal((await resultOf('setInterval(() => {}, 1_000);', 200)).failures.length, 1);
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
  assert.ok(starts('packages/cli/test/exit-codes.test.ts'));
  assert.ok(!starts('packages/delta/test/execute.test.ts'));
});

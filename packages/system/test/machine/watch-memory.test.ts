import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { memoryWatchMs } from '../../src/machine/defaults.ts';
import { watchMemory } from '../../src/machine/watch-memory.ts';

test('watchMemory ends a process that takes too much, and says so', { timeout: 120_000 }, async () => {
  const hungry = 'const kept = []; setInterval(() => kept.push(Buffer.alloc(5e6, 1)), 5)';
  const child = spawn(process.execPath, ['-e', hungry], { stdio: 'ignore' });
  const watch = watchMemory(child, 150e6);
  const [, signal] = await once(child, 'exit');
  watch.stop();
  assert.equal(signal, 'SIGKILL');
  assert.match(watch.exceeded ?? '', /the limit is 150000000$/);
});

test('watchMemory leaves a modest process alone', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const child = spawn(process.execPath, ['-e', 'console.log(1); process.stdin.resume()']);
  await once(child.stdout, 'data');
  const watch = watchMemory(child, 2e9);
  t.mock.timers.tick(10 * memoryWatchMs);
  child.stdin.end();
  const [exitCode] = await once(child, 'exit');
  watch.stop();
  assert.equal(exitCode, 0);
  assert.equal(watch.exceeded, undefined);
});

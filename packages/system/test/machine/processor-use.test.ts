import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { othersMs } from '../../src/machine/processor-use.ts';

const busyMs = 300;

/** A child of a child takes `busyMs` of processor time, prints a line, and stays until its input ends. */
const loop = `while (process.cpuUsage().user < ${1_000 * busyMs}) for (let i = 0; i < 1e6; i++);
  console.log('done');
  process.stdin.resume();`;
const parent = `require('node:child_process').execFileSync(process.execPath, ['-e', ${JSON.stringify(loop)}], { stdio: 'inherit' })`;

test('othersMs leaves out what our processes have started, while it runs and afterwards', async (t) => {
  if (process.platform === 'win32') return t.skip('no external trainer runs on Windows');
  const [toAll, toUs] = [(): number => othersMs([]) ?? 0, (): number => othersMs([process.pid]) ?? 0];
  // The machine's total grows between two readings, so their order decides on which side the difference errs.
  const ownAtLeast = (): number => toAll() - toUs();
  const ownAtMost = (): number => -toUs() + toAll();
  const before = ownAtLeast();
  const child = spawn(process.execPath, ['-e', parent]);
  await once(child.stdout, 'data');
  const during = ownAtMost() - before;
  child.stdin.end();
  await once(child, 'close');
  const after = ownAtMost() - before;
  assert.ok(Math.min(during, after) >= 0.9 * busyMs, `${during} ms of our own, then ${after} ms`);
});

test('othersMs knows nothing where a process is gone', () => {
  assert.equal(othersMs([2 ** 30]), undefined);
});

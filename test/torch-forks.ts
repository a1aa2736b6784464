/** Trainers for which a test file loads PyTorch once. */
import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { pythonFolder } from '@murmuration/trainer';
import { torchPython } from './torch-python.ts';

const script = join(import.meta.dirname, 'torch-forks.py');

/** Call it at the top of a file. The result returns what stands for `python`, or for `torchrun` with several ranks. */
export function torchForks(): (ranks?: number) => string[] {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-forks-'));
  const socket = join(folder, 'socket');
  let server: ChildProcessWithoutNullStreams | undefined;
  let ended: Promise<unknown> | undefined;
  before(async () => {
    if (torchPython.skip) return;
    const env = { ...process.env, PYTHONPATH: pythonFolder, OMP_NUM_THREADS: '1' };
    server = spawn(torchPython.path, [script, socket], { env });
    server.stderr.pipe(process.stderr);
    ended = once(server, 'exit');
    await Promise.race([once(server.stdout, 'data'), ended]);
    assert.equal(server.exitCode, null, 'PyTorch has not loaded');
  });
  after(async () => {
    server?.stdin.end();
    await ended;
    rmSync(folder, { recursive: true, force: true });
  });
  return (ranks = 1) => [torchPython.path, '-S', script, socket, `${ranks}`];
}

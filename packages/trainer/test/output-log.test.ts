import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { openOutputLog } from '../src/output-log.ts';

function lastLineOf(t: TestContext, ...lines: readonly string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-output-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const log = openOutputLog(join(folder, 'output.log'));
  for (const line of lines) log.take(`${line}\n`);
  return log.lastLine();
}

test('OutputLog finds the error before the table that torchrun writes', (t) => {
  const table = [
    'E1222 09:59:45 17270 torch/distributed/elastic/multiprocessing/api.py:1002] failed (exitcode: 1)',
    'torch.distributed.elastic.multiprocessing.errors.ChildFailedError: ',
    '  exitcode  : 1',
    '=====',
  ];
  for (const error of [
    'Another trainer process exited.',
    '[rank3]: torch.OutOfMemoryError: CUDA out of memory',
    "ModuleNotFoundError: No module named 'torch'",
  ])
    assert.equal(lastLineOf(t, 'loading', error, ...table), error);
});

test('OutputLog says which signal has ended a process of torchrun', (t) => {
  const table = [
    '  traceback : Signal 15 (SIGTERM) received by PID 811',
    'Root Cause (first observed failure):',
    '  traceback : Signal 9 (SIGKILL) received by PID 812',
  ];
  const lastLine = lastLineOf(t, 'Another trainer process exited.', ...table);
  assert.match(lastLine, /^one of its processes was killed by SIGKILL: .*memory/);
  const error = 'RuntimeError: no such thing';
  assert.equal(lastLineOf(t, error, ...table), error);
});

test('OutputLog finds the errors of NCCL and of torchrun itself', (t) => {
  const abort = 'what():  [PG ID 1 Rank 0] Watchdog caught collective operation timeout';
  const signal = '  traceback : Signal 6 (SIGABRT) received by PID 812';
  assert.equal(lastLineOf(t, `  ${abort}`, 'frame #0: c10::Error::Error', signal), abort);
  const inUse = 'torch.distributed.DistNetworkError: The server socket has failed to listen. port: 29500';
  const frame = '  File "/venv/torch/distributed/elastic/multiprocessing/errors/__init__.py", line 367';
  assert.equal(lastLineOf(t, 'Traceback (most recent call last):', frame, inUse), inUse);
});

test('OutputLog takes the last words of a program that names no error', (t) => {
  assert.equal(lastLineOf(t, 'no more of this', '', '-----'), 'no more of this');
  assert.equal(lastLineOf(t), '');
});

test('OutputLog skips the ends of tasks that srun lists, but not its explanations', (t) => {
  const ends = [
    'srun: error: node1: task 0: Exited with exit code 1',
    'srun: launch/slurm: _step_signal: Terminating StepId=1.0',
    'slurmstepd: error: *** STEP 1.0 ON node1 CANCELLED AT 2027-01-05T03:31:33 ***',
    'srun: error: node2: tasks 1-3: Terminated',
    'srun: Force Terminated StepId=1.0',
  ];
  for (const cause of [
    'murmuration_trainer: torch is not installed.',
    'srun: error: node1: task 0: Out Of Memory',
    'slurmstepd: error: *** STEP 1.0 ON node1 CANCELLED AT 2027-01-05T03:31:33 DUE TO TIME LIMIT ***',
  ])
    assert.equal(lastLineOf(t, 'loading', cause, ...ends), cause);
});

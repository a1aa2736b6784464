import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { loadBuffers, saveBuffers } from '../../src/replay/buffers.ts';

test('loadBuffers keeps what was drawn from rounds that still count', (t) => {
  const directory = temporaryFolder(t);
  const bodies = [Uint32Array.of(1, 2 ** 31 + 2), Uint32Array.of(3)];
  const buffers = [5, 9].map((round) => ({
    peer: 'a',
    form: 'chat',
    tokens: 7,
    bodies,
    round,
    draws: 2,
    used: 1,
  }));
  const load = (runId: string, follows?: object) => loadBuffers({ directory, runId, run: { follows } });
  saveBuffers({ directory, runId: 'first' }, buffers);
  assert.deepEqual(load('first'), buffers);
  assert.deepEqual(load('second', { run: 'first', height: 10 }), buffers);
  assert.deepEqual(load('second', { run: 'first', height: 10, back: 8 }), [buffers[0]]);
  assert.deepEqual(load('third', { run: 'second', height: 20 }), []);
  const file = join(directory, 'replay-buffers');
  const whole = readFileSync(file);
  for (const damaged of [whole.subarray(0, 20), whole.with(whole.indexOf(Buffer.of(3, 0, 0, 0)), 4)]) {
    writeFileSync(file, damaged);
    assert.deepEqual(load('first'), []);
  }
});

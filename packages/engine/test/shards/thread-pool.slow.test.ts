import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { cidOf } from '@murmuration/base';
import {
  copyVector,
  createObserverHead,
  nameOfVector,
  type ShardRunner,
  shardLength,
  type Vector,
  withTraining,
} from '@murmuration/delta';
import { executionOf, noise, peerOver, runOf } from '../../../../test/sharded-peers.ts';
import { createFileVector } from '../../src/shards/file-vectors.ts';
import { createThreadPool } from '../../src/shards/thread-pool.ts';

const length = 3 * shardLength + 5_000;
const run = runOf(length, { fragments: 3 });
const errors = { feedback: 0.97, aheadAt: () => 0.4, shift: { gain: 0.01, decay: 0.02 } };
const blockAt = (height: number) => cidOf(Uint8Array.of(height), 'dag-cbor');
const directory = mkdtempSync(join(tmpdir(), 'murmuration-shards-'));
after(() => rmSync(directory, { recursive: true }));

const shared = () => new Float32Array(new SharedArrayBuffer(4 * length));

function headIn(runner: ShardRunner, allocate: () => Vector) {
  const observer = createObserverHead(allocate(), blockAt(0), errors, runner);
  copyVector(runner, noise(length, 0), observer.parameters);
  return withTraining(observer, allocate(), allocate);
}

/** The names of all deltas and vectors over two rounds and an undo. */
function play(runner: ShardRunner, allocate: () => Vector) {
  const head = headIn(runner, allocate);
  const peer = peerOver(run, head, 1);
  const names = [];
  for (const height of [1, 2]) {
    copyVector(runner, noise(length, height), head.local);
    const delta = peer.encode();
    const { execution, blobs } = executionOf(blockAt(height - 1), height, [delta]);
    names.push(delta.blob, peer.parameters.execute(execution, blobs));
    peer.parameters.apply(blockAt(height), execution, blobs, [delta.blob]);
  }
  peer.parameters.undo(blockAt(2));
  const { parameters, local, residual, shift } = head;
  return [
    ...names,
    ...[parameters, local, residual, shift].map((vector) => nameOfVector(runner, vector).cid),
  ];
}

test('rounds give the same bits on any number of threads, in memory and on disk', async () => {
  const expected = play(await createThreadPool(1), () => new Float32Array(length));
  assert.equal(new Set(expected).size, expected.length - 1, 'only θ after the undo repeats');
  assert.deepEqual(play(await createThreadPool(3), shared), expected);
  assert.deepEqual(
    play(await createThreadPool(2), () => createFileVector(directory, length)),
    expected,
  );
  assert.deepEqual(readdirSync(directory), []);
});

test("a worker's error reaches the caller with its code, and the pool keeps working", async () => {
  const runner = await createThreadPool(2);
  const head = headIn(runner, shared);
  const before = nameOfVector(runner, head.parameters).cid;
  head.local[5] = Number.NaN;
  assert.throws(() => peerOver(run, head, 1).encode(), { code: 'not-finite', message: /values 0 to 4095/ });
  assert.equal(nameOfVector(runner, head.parameters).cid, before);
});

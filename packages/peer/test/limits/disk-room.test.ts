import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GiB, MiB } from '@murmuration/base';
import { diskRoom } from '../../src/limits/disk-room.ts';

const wish = { blobBytesMax: 4 * GiB, stateBytes: 10 * MiB };
const use = { blobs: 1 * GiB, others: 100 * MiB };

test('diskRoom lets old blobs go before the disk is full, and says so before the peer rests', () => {
  const states = [100, 2, 0.6, 0.1].map((free) => diskRoom({ ...use, free: free * GiB }, wish, false));
  assert.deepEqual(
    states.map(({ isLow, isFull }) => [isLow, isFull]),
    [
      [false, false],
      [false, false],
      [true, false],
      [true, true],
    ],
  );
  const sizes = states.map(({ blobBytesMax }) => blobBytesMax);
  assert.equal(sizes[0], 4 * GiB);
  assert.deepEqual(
    sizes,
    sizes.toSorted((a, b) => b - a),
  );
  assert.ok((sizes[2] as number) < use.blobs);
  const small = { ...wish, blobBytesMax: 20_000 };
  assert.equal(diskRoom({ ...use, free: 0 }, small, false).blobBytesMax, 20_000);
});

test('diskRoom keeps the folder to what its owner allows, recent blobs included', () => {
  const roomy = { ...use, free: 100 * GiB };
  const { blobBytesMax, isFull } = diskRoom(roomy, { ...wish, diskBytesMax: 500 * MiB }, false);
  assert.ok(2 * blobBytesMax + use.others <= 500 * MiB && !isFull);
  assert.equal(diskRoom(roomy, { ...wish, diskBytesMax: 120 * MiB }, false).isFull, true);
});

test('diskRoom does not end a rest at the first byte that is free again', () => {
  const { reserve } = diskRoom({ ...use, free: 0 }, wish, false);
  const barely = { ...use, free: reserve + 1 };
  assert.equal(diskRoom(barely, wish, true).isFull, true);
  assert.equal(diskRoom(barely, wish, false).isFull, false);
});

test('diskRoom keeps the deltas since the last snapshot of 8 billion parameters, and those of the open rounds at least', () => {
  const large = { ...wish, stateBytes: 32e9, deltaBytes: 137e6, pinnedBytes: 32e9 };
  const limitOf = (free: number, change = {}): number =>
    diskRoom({ blobs: 32e9, others: 64e9, free }, { ...large, ...change }, false).blobBytesMax;
  assert.equal(limitOf(2e12), 64e9);
  assert.equal(limitOf(0), 16 * 137e6);
  assert.equal(limitOf(2e12, { diskBytesMax: 116e9 }), 10e9);
  assert.equal(limitOf(2e12, { blobBytesMax: 3e9 }), 3e9);
});

test('diskRoom gives old snapshots the same room however much of it they use, and none on a full disk', () => {
  const roomWith = (history: number, diskBytesMax: number): number =>
    diskRoom(
      { ...use, free: 100 * GiB, others: use.others + history, history },
      { ...wish, diskBytesMax },
      false,
    ).historyBytesMax;
  assert.equal(roomWith(0, 4 * GiB), roomWith(GiB, 4 * GiB));
  assert.ok(roomWith(0, 4 * GiB) > GiB / 2 && roomWith(0, 4 * GiB) < GiB);
  assert.equal(roomWith(GiB, use.others), 0);
});

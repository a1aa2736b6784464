import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { type Cid, cidOf, encodeCbor } from '@murmuration/base';
import type { FetchPriority, ReplicaEvent } from '@murmuration/protocol';
import { fetchesMax, fetchGiveUpMs, fetchPlaces } from '../../src/defaults.ts';
import { BlobFetcher } from '../../src/fetching/blob-fetcher.ts';
import type { BlobRequest } from '../../src/ports.ts';
import { createParts } from '../parts.ts';

const blobOf = (index: number): Cid => cidOf(encodeCbor(index));

/** A fetcher whose blobs come when the test says so. */
function createFetcher() {
  const underWay = new Map<Cid, (bytes: Uint8Array) => void>();
  const events: ReplicaEvent[] = [];
  const requests: BlobRequest[] = [];
  const fetcher = new BlobFetcher({
    storage: { getBlob: async () => undefined, putBlob: async () => undefined },
    transport: {
      fetchBlob: (blob, request, cancellation) =>
        new Promise<Uint8Array | undefined>((resolve) => {
          requests.push(request);
          underWay.set(blob, resolve);
          cancellation.onCancel(() => {
            underWay.delete(blob);
            resolve(undefined);
          });
        }),
    },
    parameters: { validate: async () => ({ valid: true as const }) },
    post: (event) => events.push(event),
    ...createParts(),
  });
  const want = (index: number, priority: FetchPriority): void =>
    fetcher.want({ kind: 'fetch', blob: blobOf(index), bytes: 1, from: [], purpose: 'delta', priority });
  const rest = async (): Promise<void> => {
    for (let turn = 0; turn < 20; turn++) await Promise.resolve();
  };
  const serve = (index: number): void => {
    underWay.get(blobOf(index))?.(new Uint8Array(1));
    underWay.delete(blobOf(index));
  };
  return { fetcher, underWay, requests, events, want, rest, serve };
}

test('BlobFetcher keeps half of its places for what goes first, however many strangers there are (G6)', async () => {
  const { fetcher, underWay, want, rest } = createFetcher();
  for (let index = 0; index < 500; index++) want(index, 'stranger');
  for (let index = 500; index < 600; index++) want(index, 'guest');
  await rest();
  assert.equal(underWay.size, fetchPlaces.stranger + fetchPlaces.guest);
  for (let index = 600; index < 640; index++) want(index, 'first');
  await rest();
  assert.equal(underWay.size, fetchesMax);
  assert.ok(underWay.has(blobOf(600)) && underWay.has(blobOf(615)));
  fetcher.stop();
});

test('BlobFetcher starts one stranger at a time beside something urgent', async () => {
  const { fetcher, underWay, want, rest, serve } = createFetcher();
  want(0, 'first');
  for (let index = 1; index < 10; index++) want(index, 'stranger');
  await rest();
  assert.equal(underWay.size, 2);
  serve(0);
  await rest();
  assert.equal(underWay.size, fetchPlaces.stranger);
  fetcher.stop();
});

test('BlobFetcher gives a stranger up soon, unless a block comes to need its blob', async (t) => {
  mock.timers.enable({ apis: ['setTimeout'] });
  t.after(() => mock.timers.reset());
  const { fetcher, underWay, events, want, rest } = createFetcher();
  want(1, 'stranger');
  want(2, 'stranger');
  await rest();
  want(2, 'first');
  mock.timers.tick(fetchGiveUpMs.stranger);
  await rest();
  assert.deepEqual(events, [{ kind: 'blob', blob: blobOf(1), outcome: 'unavailable' }]);
  assert.deepEqual([...underWay.keys()], [blobOf(2)]);
  mock.timers.tick(fetchGiveUpMs.first);
  await rest();
  assert.equal(events.length, 2);
  fetcher.stop();
});

test('BlobFetcher lets a waiting wish overtake when its priority rises', async () => {
  const { fetcher, underWay, want, rest } = createFetcher();
  for (let index = 0; index < 10; index++) want(index, 'stranger');
  await rest();
  assert.ok(!underWay.has(blobOf(9)));
  want(9, 'first');
  await rest();
  assert.ok(underWay.has(blobOf(9)));
  fetcher.stop();
});

test('BlobFetcher drops the oldest of the least urgent wishes when too many wait (G6)', async () => {
  const { fetcher, events, want, rest } = createFetcher();
  for (let index = 0; index < 32; index++) want(index, 'first');
  for (let index = 32; index < 42; index++) want(index, 'stranger');
  for (let index = 42; index < 42 + 1_020; index++) want(index, 'first');
  await rest();
  assert.deepEqual(
    events.map((event) => event.kind === 'blob' && event.blob),
    [32, 33, 34, 35, 36, 37].map(blobOf),
  );
  fetcher.stop();
});

test('BlobFetcher tells of a blob that nobody has after some seconds, not after its whole time', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] });
  const events: ReplicaEvent[] = [];
  const fetcher = new BlobFetcher({
    storage: { getBlob: async () => undefined, putBlob: async () => undefined },
    transport: { fetchBlob: async () => undefined },
    parameters: { validate: async () => ({ valid: true as const }) },
    post: (event) => events.push(event),
    ...createParts(),
  });
  const blob = blobOf(0);
  fetcher.want({ kind: 'fetch', blob, bytes: 1, from: [], purpose: 'delta', priority: 'first' });
  for (let second = 0; second < 20 && events.length === 0; second++) {
    for (let turn = 0; turn < 20; turn++) await Promise.resolve();
    t.mock.timers.tick(1_000);
  }
  assert.deepEqual(events, [{ kind: 'blob', blob, outcome: 'unavailable' }]);
  fetcher.stop();
});

test('BlobFetcher waits for a large delta for as long as it keeps arriving', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { fetcher, underWay, requests, want, rest } = createFetcher();
  want(0, 'first');
  await rest();
  for (let minutes = 1; minutes <= 60; minutes++) {
    t.mock.timers.tick(60_000);
    requests[0]?.onProgress?.({ size: 1.7e9, bytesHere: minutes * 25e6, bytesFrom: new Map() });
  }
  assert.equal(underWay.size, 1);
  t.mock.timers.tick(fetchGiveUpMs.first + 1);
  assert.equal(underWay.size, 0);
  fetcher.stop();
});

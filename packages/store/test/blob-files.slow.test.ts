import assert from 'node:assert/strict';
import { closeSync, existsSync, openSync, statSync, truncateSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  blobChunkBytes,
  type Cid,
  chunkCount,
  chunkLength,
  cidOfDigest,
  digestLists,
  nameBlob,
  nameChunks,
} from '@murmuration/base';
import { hashBytes, importBlob, openStore, type Store, verifyBlob } from '@murmuration/store';
import { temporaryFolder } from './temporary-folder.ts';

function openTemporary(context: TestContext): { store: Store; path: string } {
  const folder = temporaryFolder(context);
  const store = openStore({ directory: join(folder, 'peer'), blobBytesMax: 1_000 });
  context.after(() => store.close());
  return { store, path: join(folder, 'weights') };
}

const bytesOf = (length: number, seed = 1): Uint8Array =>
  new Uint8Array(length).map((_, index) => seed * index + (index >> 18));

async function served(store: Store, cid: Cid): Promise<Uint8Array | undefined> {
  const blob = await store.openBlob(cid);
  return blob?.read(0, blob.size);
}

test('importBlob moves a file without a copy, under the name that its bytes have', async (t) => {
  const { store, path } = openTemporary(t);
  for (const length of [0, 5, blobChunkBytes, 17 * blobChunkBytes + 1]) {
    const bytes = bytesOf(length);
    writeFileSync(path, bytes);
    const { ino } = statSync(path);
    const cid = await importBlob(store, { path });
    assert.equal(cid, nameBlob(bytes, hashBytes).cid);
    assert.equal(existsSync(path), false);
    assert.equal(statSync(store.blobPath(cid) as string).ino, ino);
    assert.equal(Buffer.compare((await store.getBlob(cid)) as Uint8Array, bytes), 0);
  }
});

test('an imported blob is never pruned, and leaves half of the limit to deltas', async (t) => {
  const { store, path } = openTemporary(t);
  writeFileSync(path, bytesOf(10_000));
  const cid = await importBlob(store, { path });
  const delta = bytesOf(500);
  await store.putBlob(nameBlob(delta).cid, delta);
  assert.ok(store.hasBlob(cid) && store.hasBlob(nameBlob(delta).cid));
});

test('verifyBlob finds a changed byte, and an import repairs it', async (t) => {
  const { store, path } = openTemporary(t);
  const bytes = bytesOf(2 * blobChunkBytes);
  assert.equal(await verifyBlob(store, nameBlob(bytes, hashBytes).cid), false);
  writeFileSync(path, bytes);
  const cid = await importBlob(store, { path });
  assert.equal(await verifyBlob(store, cid), true);
  writeFileSync(store.blobPath(cid) as string, bytes.with(300_000, 1));
  assert.equal(await verifyBlob(store, cid), false);
  writeFileSync(path, bytes);
  await importBlob(store, { path });
  assert.equal(await verifyBlob(store, cid), true);
});

test('a store serves the state of 100 billion parameters, from a sparse file', {
  skip: process.platform === 'win32' && 'NTFS would allocate 400 GB',
}, async (t) => {
  const { store, path } = openTemporary(t);
  const size = 400e9;
  const count = chunkCount(size);
  const digests = Buffer.alloc(32 * count, hashBytes(new Uint8Array(blobChunkBytes)));
  const chunks = [0, 7_700, 8_191, 8_192, 2 ** 20, count - 1].map((position, index) => ({
    position,
    bytes: bytesOf(chunkLength(size, position), 2 * index + 3),
  }));
  writeFileSync(path, '');
  truncateSync(path, size);
  const file = openSync(path, 'r+');
  for (const { position, bytes } of chunks) {
    writeSync(file, bytes, 0, bytes.length, position * blobChunkBytes);
    digests.set(hashBytes(bytes), 32 * position);
  }
  closeSync(file);
  const manifest = { size, chunks: [digests] };
  const { cid, manifestBytes } = nameChunks(manifest, hashBytes);
  await store.adoptSnapshot({ ...manifest, path, height: 64, tensors: cid });

  const reader = openStore({ directory: store.directory, readOnly: true });
  t.after(() => reader.close());
  assert.deepEqual(await served(reader, cid), manifestBytes);
  const lists = digestLists(manifest);
  const parts = [lists[0], lists.at(-1), new Uint8Array(blobChunkBytes), ...chunks.map(({ bytes }) => bytes)];
  for (const bytes of parts as Uint8Array[]) {
    const part = cidOfDigest(hashBytes(bytes));
    assert.equal(Buffer.compare((await served(reader, part)) as Uint8Array, bytes), 0);
    assert.equal(reader.wholeOf(part)?.cid, cid);
  }
  const samePrefix = cidOfDigest(new Uint8Array(digests.subarray(32, 64)).fill(0, 4));
  assert.equal(reader.hasBlob(samePrefix), false);

  truncateSync(store.blobPath(cid) as string, size - 1);
  assert.equal(await served(store, cidOfDigest(digests.subarray(-32))), undefined);
  assert.equal(store.hasBlob(cid), false);
  assert.equal(reader.hasBlob(cidOfDigest(digests.subarray(0, 32))), false);
});

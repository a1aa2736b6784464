import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { blobChunkBytes, nameBlob } from '@murmuration/base';
import type { ChunkSink } from '@murmuration/network';
import { hashBytes, openStore } from '@murmuration/store';
import { deltaFilesOf } from '../../src/session/delta-files.ts';

const size = blobChunkBytes + 9;

function createFiles(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-deltas-'));
  const store = openStore({ directory, blobBytesMax: size });
  t.after(() => {
    store.close();
    rmSync(directory, { recursive: true, force: true });
  });
  const files = deltaFilesOf(store);
  function receive(fill: number) {
    const bytes = Buffer.alloc(size, fill);
    const { cid, manifestBytes } = nameBlob(bytes, hashBytes);
    const incoming = files.receive(cid) as ReturnType<typeof files.receive> & ChunkSink;
    incoming.begin(manifestBytes as Uint8Array);
    incoming.write(1, bytes.subarray(blobChunkBytes));
    incoming.write(0, bytes.subarray(0, blobChunkBytes));
    return { bytes, cid, incoming };
  }
  return { store, files, receive };
}

test('a delta that is not kept is never served, and leaves no file', (t) => {
  const { store, receive } = createFiles(t);
  const { bytes, cid, incoming } = receive(1);
  assert.ok(readFileSync(incoming.file().path).equals(bytes));
  assert.equal(store.hasBlob(cid), false);
  incoming.close();
  assert.deepEqual(readdirSync(join(store.directory, 'blobs')), []);
});

test('a delta that is kept is found while it is intact, and is pruned like any blob', async (t) => {
  const { store, files, receive } = createFiles(t);
  const kept = [];
  for (const fill of [1, 2, 3]) {
    const { incoming } = receive(fill);
    kept.push(await incoming.keep());
    incoming.close();
  }
  const found = await Promise.all(kept.map(({ blob }) => files.find(blob, size)));
  assert.deepEqual(found, [undefined, kept[1], kept[2]]);
  assert.equal(store.blobBytes(), 2 * size);
  const { blob, path } = kept[2] ?? assert.fail();
  writeFileSync(path, Buffer.alloc(size));
  assert.equal(await files.find(blob, size), undefined);
});

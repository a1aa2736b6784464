import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { blobChunkBytes, nameBlob } from '@murmuration/base';
import {
  type BlobSource,
  hashBytes,
  importSources,
  loadSource,
  nameSource,
  openStore,
} from '../src/index.ts';
import { temporaryFolder } from './temporary-folder.ts';

const bytesOf = (length: number): Uint8Array => new Uint8Array(length).map((_, at) => at % 251);

const inPieces = (blob: Uint8Array, step: number): BlobSource => ({
  bytes: blob.length,
  *pieces() {
    for (let from = 0; from < blob.length; from += step) yield blob.subarray(from, from + step);
  },
});

test('importSources stores a blob under the name of its bytes, however they are cut', async (t) => {
  const store = openStore({ directory: temporaryFolder(t) });
  t.after(() => store.close());
  for (const [length, step] of [
    [100, 7],
    [blobChunkBytes, blobChunkBytes],
    [16 * blobChunkBytes, 100_003],
    [17 * blobChunkBytes + 1, 17 * blobChunkBytes],
  ] as const) {
    const blob = bytesOf(length);
    const source = inPieces(blob, step);
    const { cid } = nameBlob(blob, hashBytes);
    assert.deepEqual(await importSources(store, [{ ...source, isDiscarded: true }]), [cid]);
    assert.equal(store.hasBlob(cid), false);
    assert.deepEqual(await importSources(store, [source]), [cid]);
    assert.ok(readFileSync(store.blobPath(cid) as string).equals(blob));
    assert.equal(nameSource(source), cid);
    assert.deepEqual(loadSource(source), blob);
  }
});

test('importSources leaves no file when it is aborted, also of a source that was done', async (t) => {
  const directory = temporaryFolder(t);
  const store = openStore({ directory });
  t.after(() => store.close());
  const stop = new AbortController();
  const sources = [inPieces(bytesOf(10), 10), inPieces(bytesOf(20), 10)];
  await assert.rejects(
    importSources(store, sources, { signal: stop.signal, onProgress: () => stop.abort() }),
    {
      name: 'AbortError',
    },
  );
  assert.equal(store.hasBlob(nameSource(sources[0] as BlobSource)), false);
  assert.deepEqual(readdirSync(join(directory, 'blobs')), []);
});

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { type Cid, minute, nameBlob, second } from '@murmuration/base';
import { hashBytes, openStore } from '@murmuration/store';
import { SnapshotReaders } from '../src/snapshot-readers.ts';
import { temporaryFolder } from './temporary-folder.ts';

test('adoptSnapshot keeps older states for as long as somebody downloads them, and small ones for two minutes', async (context) => {
  context.mock.timers.enable({ apis: ['Date'], now: 1_800_000_000_000 });
  const directory = temporaryFolder(context);
  const store = openStore({ directory });
  context.after(() => store.close());
  const cids: Cid[] = [];
  const adoptNext = async (): Promise<void> => {
    const height = cids.length + 1;
    const bytes = new Uint8Array(1_000).fill(height);
    const path = join(directory, `state-${height}`);
    writeFileSync(path, bytes);
    const { cid, manifest } = nameBlob(bytes, hashBytes);
    await store.adoptSnapshot({ path, height, tensors: cid, size: bytes.length, chunks: manifest.chunks });
    cids.push(cid);
  };
  const kept = (): number[] => cids.flatMap((cid, index) => (store.hasBlob(cid) ? [index + 1] : []));

  await adoptNext();
  await adoptNext();
  for (let round = 0; round < 4; round++) {
    await store.openBlob(cids[0] as Cid);
    context.mock.timers.tick(50 * second);
    await adoptNext();
  }
  assert.deepEqual(kept(), [1, 4, 5, 6]);
  context.mock.timers.tick(3 * minute);
  await adoptNext();
  assert.deepEqual(kept(), [6, 7]);
});

test('a snapshot of 32 GB stays through a download of an hour, and through a restart of its newcomer', () => {
  let nowMs = 0;
  const readers = new SnapshotReaders(() => nowMs, 0);
  const file = { id: 1, cid: nameBlob(Uint8Array.of(1)).cid, path: 'state', isSnapshot: true, size: 32e9 };
  for (; nowMs < 60 * minute; nowMs += minute) {
    readers.noteRead(file);
    assert.deepEqual(readers.unused([file]), []);
  }
  nowMs += 30 * minute;
  assert.deepEqual(readers.unused([file]), []);
  nowMs += 30 * minute;
  assert.deepEqual(readers.unused([file]), [file]);
});

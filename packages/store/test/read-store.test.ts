import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { openStore, readStore, type Store } from '@murmuration/store';
import { temporaryFolder } from './temporary-folder.ts';

test('readStore closes the store after a result, an error and a promise of either', async (t) => {
  const directory = temporaryFolder(t);
  openStore({ directory }).close();
  const opened: Store[] = [];
  const read = (store: Store) => {
    store.getSetting('any');
    return opened.push(store);
  };
  const fail = (store: Store) => assert.fail(`reader ${read(store)}`);
  const later = (work: typeof read) => (store: Store) => setImmediate(store).then(work);

  assert.equal(readStore(directory, read), 1);
  assert.throws(() => readStore(directory, fail), /reader 2/);
  assert.equal(await readStore(directory, later(read)), 3);
  await assert.rejects(readStore(directory, later(fail)), /reader 4/);
  for (const store of opened) assert.throws(() => store.getSetting('any'));
});

import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { type TestContext, test } from 'node:test';
import { cidOf, nameBlob } from '@murmuration/base';
import { thinByAge } from '../src/history.ts';
import { openStore, type Store } from '../src/index.ts';
import { temporaryFolder } from './temporary-folder.ts';

const size = 100;
const roundsOf = (store: Store): number[] => store.pastRounds().map(({ round }) => round);
const filesOf = (store: Store): number => readdirSync(join(store.directory, 'snapshots')).length;

async function storeWith(context: TestContext, rounds: number): Promise<Store> {
  // Without room for blobs, no snapshot stays merely because it is young.
  const store = openStore({
    directory: temporaryFolder(context),
    runId: cidOf(Uint8Array.of(1)),
    blobBytesMax: 0,
  });
  context.after(() => store.close());
  const path = join(store.directory, 'new');
  for (let height = 1; height <= rounds; height++) {
    const bytes = new Uint8Array(size).fill(height);
    const { cid, manifest } = nameBlob(bytes);
    writeFileSync(path, bytes);
    store.putEntry({ height, bytes: Uint8Array.of(height) });
    store.putState(height, Uint8Array.of(0, height));
    await store.adoptSnapshot({ ...manifest, path, height, tensors: cid });
  }
  return store;
}

test('thinByAge leaves no gap above four times its age, over 16,000 snapshots', () => {
  let kept: readonly number[] = [];
  for (let newest = 1; newest <= 16_000; newest++) {
    kept = thinByAge([...kept, newest], 16);
    assert.ok(kept.length <= 16 && kept[0] === 1 && kept.at(-1) === newest);
    assert.ok(
      kept.slice(1).every((round, at) => round - kept[at] <= 4 * (newest - round + 1)),
      `${kept}`,
    );
  }
});

test('adoptSnapshot keeps older snapshots with their entries, within the limit', async (context) => {
  const store = await storeWith(context, 20);
  assert.ok(filesOf(store) > 5 && filesOf(store) < 10, `${roundsOf(store)}`);
  const database = new DatabaseSync(join(store.directory, 'ledger.sqlite'));
  database.exec('DELETE FROM entries');
  database.close();
  const [{ entry, state }] = store.pastRounds();
  assert.deepEqual([...entry, ...state], [1, 0, 1]);
  store.limitHistory(2.5 * size);
  assert.deepEqual([filesOf(store), store.historyBytes()], [4, 2 * size]);
  store.limitHistory(0);
  assert.deepEqual([filesOf(store), roundsOf(store)], [2, [19, 20]]);
});

test('forgetRounds removes every state of later rounds, and no other', async (context) => {
  const store = await storeWith(context, 3);
  for (const name of ['best-3', 'evaluated-2', 'evaluated-10'])
    writeFileSync(join(store.directory, name), '');
  store.forgetRounds(2);
  store.forgetRounds(2);
  assert.deepEqual([filesOf(store), roundsOf(store)], [2, [1, 2]]);
  assert.deepEqual(
    readdirSync(store.directory).filter((name) => /-\d+$/.test(name)),
    ['evaluated-2'],
  );
});

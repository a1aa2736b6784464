import assert from 'node:assert/strict';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { test } from 'node:test';
import { cidOf } from '@murmuration/base';
import { blobCountMax } from '../src/defaults.ts';
import { openStore } from '../src/index.ts';
import { temporaryFolder } from './temporary-folder.ts';

/** Runs an insertion from the table `rounds`, whose `n` counts from 0. */
function fill(directory: string, count: number, insertion: string): void {
  const database = new DatabaseSync(join(directory, 'ledger.sqlite'));
  database.exec(
    `WITH RECURSIVE rounds (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM rounds LIMIT ${count}) ${insertion}`,
  );
  database.close();
}

test('putMetric thins old rounds, but not the first, the best and the latest ones', (context) => {
  const store = openStore({ directory: temporaryFolder(context) });
  context.after(() => store.close());
  const values = {
    tokens: '1',
    'held-out': 'iif(n < 5003, -1, abs(n - 7777))',
    'held-out-sample': 'n < 5003',
  };
  for (const [name, value] of Object.entries(values))
    fill(store.directory, 20_000, `INSERT INTO metrics SELECT '${name}', n, ${value}, n FROM rounds`);
  store.putMetric({ height: 20_000, name: 'loss', value: 1, timeMs: 0 });
  for (const name of Object.keys(values)) {
    const heights = store.metrics(name).map(({ height }) => height);
    assert.ok(heights.length < 3_100, `${heights.length}`);
    for (const height of [0, 1, 5_003, 7_777]) assert.ok(heights.includes(height), `${height}`);
    assert.equal(store.metrics(name, 18_000).length, 2_000);
  }
});

test('a store with very many small deltas opens without visiting each, and prunes them by number', async (context) => {
  const directory = temporaryFolder(context);
  const [pinned, later] = [Uint8Array.of(1), Uint8Array.of(2)];
  let store = openStore({ directory });
  store.pinBlob(cidOf(pinned));
  await store.putBlob(cidOf(pinned), pinned);
  rmSync(store.blobPath(cidOf(pinned)));
  store.close();
  fill(
    directory,
    blobCountMax + 100,
    "INSERT INTO blobs (cid, size, stored_ms) SELECT 'delta' || n, 1, n FROM rounds",
  );
  mkdirSync(join(directory, 'blobs/aa'));
  const leftovers = ['blobs', 'blobs/aa', 'snapshots'].map((folder) => join(directory, folder, 'half.tmp'));
  for (const path of leftovers) writeFileSync(path, '');
  store = openStore({ directory });
  context.after(() => store.close());
  assert.deepEqual(leftovers.filter(existsSync), []);
  assert.equal(store.blobBytes(), blobCountMax + 100);
  await store.putBlob(cidOf(later), later);
  assert.deepEqual([store.blobBytes(), store.hasBlob(cidOf(later))], [blobCountMax, true]);
});

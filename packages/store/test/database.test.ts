import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { openDatabase } from '../src/database.ts';
import { temporaryFolder } from './temporary-folder.ts';

test('runRelaxed keeps the page cache, and later commits durable even if it fails', (t) => {
  const database = openDatabase(join(temporaryFolder(t), 'ledger.sqlite'), false);
  const state = () => ({ ...database.row('SELECT * FROM pragma_synchronous, pragma_data_version') });
  const expected = { ...state(), synchronous: 2 };
  const pin = () => database.runRelaxed("INSERT INTO pins (cid) VALUES ('a')");
  pin();
  assert.deepEqual(state(), expected);
  assert.throws(pin);
  assert.deepEqual(state(), expected);
  database.close();
});

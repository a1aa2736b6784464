import assert from 'node:assert/strict';
import { test } from 'node:test';
import { snapshotInterval } from '../src/create-run.ts';

test('snapshotInterval is 64 for small models, and grows with the model up to 256', () => {
  assert.deepEqual([1e4, 27e6, 50e6, 124e6, 70e9].map(snapshotInterval), [64, 64, 128, 256, 256]);
});

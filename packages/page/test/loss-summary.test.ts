import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hear, nothingHeard } from '../browser/connection.ts';
import { lossNames, lossSummary } from '../browser/overview/loss-summary.ts';
import { wordsOf } from '../browser/words.ts';

const bits = (round: number, value: number) => ({ round, loss: value * Math.LN2 });

test('lossSummary compares the latest loss with that before round 1, in bits per byte', () => {
  assert.deepEqual(lossSummary('tokens', [bits(0, 4), bits(1, 2), bits(3, 1)]), {
    rounds: [0, 1, 3],
    values: [4, 2, 1],
    latest: 1,
    start: 4,
    change: -0.75,
  });
});

test('lossSummary claims no change without both a start and a later loss', () => {
  assert.equal(lossSummary('tokens', []), undefined);
  assert.equal(lossSummary('tokens', [bits(0, 4)])?.change, undefined);
  const late = lossSummary('tokens', [bits(5, 4), bits(6, 2)]);
  assert.deepEqual([late?.latest, late?.start, late?.change], [2, undefined, undefined]);
});

test("lossSummary takes an observer's first evaluation set, in the unit of its loss", () => {
  const summary = lossSummary(
    'samples',
    [],
    [{ set: 'scans', common: [{ round: 2, loss: 0.5 }], alone: [] }],
  );
  assert.deepEqual([summary?.set, summary?.latest], ['scans', 0.5]);
});

test('lossNames calls only the loss on the validation split a validation loss', () => {
  const words = wordsOf('en');
  assert.deepEqual(lossNames({ rounds: [0, 7] }, words), {
    title: 'Validation loss',
    latest: 'Validation loss, round 7',
  });
  assert.deepEqual(lossNames({ rounds: [0, 7], set: 'test.csv' }, words), {
    title: 'Loss on test.csv',
    latest: 'Loss on test.csv, round 7',
  });
});

test('hear puts a loss before round 1 first, once, when it arrives after later ones', () => {
  const updates = [[bits(4, 2)], [bits(0, 4), bits(5, 1)], [bits(0, 4), bits(5, 1)]];
  const { curves } = updates.reduce(
    (heard, heldOut) => hear(heard, { curves: { rounds: [], heldOut } }),
    nothingHeard,
  );
  assert.deepEqual(
    curves.heldOut.map(({ round }) => round),
    [0, 4, 5],
  );
});

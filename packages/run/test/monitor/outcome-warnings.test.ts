import assert from 'node:assert/strict';
import { test } from 'node:test';
import { outcomeWarnings } from '../../src/monitor/outcome-warnings.ts';

test('outcomeWarnings reports damage at once, and low recall when training is over', () => {
  const kinds = (share: number, isOver: boolean) =>
    outcomeWarnings({ kept: { share }, recall: { share } }, isOver).map(({ kind }) => kind);
  assert.deepEqual(kinds(0, false), ['damaged']);
  assert.deepEqual(kinds(0, true), ['damaged', 'low-recall']);
  assert.deepEqual(kinds(1, true), []);
  assert.deepEqual(outcomeWarnings(undefined, true), []);
});

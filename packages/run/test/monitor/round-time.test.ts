import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RunConfig } from '@murmuration/base';
import { estimateOf, roundSecondsOf } from '../../src/monitor/round-time.ts';

const at = (...seconds: number[]) =>
  seconds.map((time, index) => ({ round: index + 1, timeMs: 1_000 * time }));

test('roundSecondsOf leaves out downtime, catching up and a run that stood still', () => {
  assert.equal(roundSecondsOf(at(0, 10, 30), new Set()), 15);
  assert.equal(roundSecondsOf(at(0, 10, 70, 71, 72, 75, 85), new Set([3, 4, 5, 6])), 10);
  assert.equal(roundSecondsOf(at(0, 10, 3_600, 3_610), new Set()), 10);
  assert.equal(roundSecondsOf(at(0, 60), new Set([2])), undefined);
});

test('estimateOf counts to the last round, or to the earliest stop', () => {
  const fixed = { round: { steps: 4 } } as RunConfig;
  const early = { ...fixed, trusted: { earlyStopping: true } };
  const facts = { round: 10, rounds: 100, roundSeconds: 2, stepsLeftMin: 9 };
  assert.deepEqual(estimateOf(fixed, facts), { rounds: 100, secondsLeft: 180 });
  assert.deepEqual(estimateOf(early, facts), { rounds: 13, secondsLeft: 6, isEarliest: true });
  assert.equal(estimateOf(early, { ...facts, stepsLeftMin: 0 }), undefined);
  assert.equal(estimateOf(fixed, { ...facts, round: 100 }), undefined);
});

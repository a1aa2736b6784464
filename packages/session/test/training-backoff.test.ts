import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exampleRun, minute } from '@murmuration/base';
import { Cancellation } from '../src/cancellation.ts';
import { TrainingBackoff } from '../src/training-backoff.ts';

/** The changes during 40 rounds, in each of which a delta expires. */
function changesOf({ role = 'guest', roundMs = minute, isStalled = false, includedEvery = 100 }) {
  const changes: (number | undefined)[] = [];
  let round = 1;
  const backoff = new TrainingBackoff(exampleRun, {
    clock: { now: () => round * roundMs, at: () => () => undefined },
    stopped: new Cancellation(),
    view: () => ({ role, members: [], final: { height: isStalled ? 1 : round } }),
    onChange: (pauseMs) => changes.push(pauseMs),
  });
  for (; round <= 40; round++) {
    backoff.note({ kind: 'expire' });
    backoff.note({ kind: 'apply', own: round % includedEvery === 0 ? ['own'] : [] });
  }
  return changes;
}

test('TrainingBackoff pauses for as long as deltas have expired, up to two hours or an included delta', () => {
  assert.deepEqual(changesOf({ includedEvery: 40 }), [7 * minute, undefined]);
  assert.deepEqual(changesOf({ roundMs: 60 * minute }), [120 * minute]);
});

test('TrainingBackoff spares members, occasional expiries, a stalled run and a short outage', () => {
  for (const each of [{ role: 'member' }, { includedEvery: 7 }, { isStalled: true }, { roundMs: 1_000 }])
    assert.deepEqual(changesOf(each), [], JSON.stringify(each));
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeCbor, hour, second } from '@murmuration/base';
import { holdLeaseMs, holdPerHourMaxMs } from '../../src/amendment/defaults.ts';
import { RoundHold } from '../../src/amendment/round-hold.ts';

const request = [encodeCbor({ amending: 'run' })];

function voter() {
  const clock = { nowMs: 0 };
  const hold = new RoundHold(() => clock.nowMs);
  hold.open({ run: { founders: ['founder'] }, runId: 'run' });
  return { clock, hold, take: hold.notices.take };
}

test("R607: only a founder's request for this run holds, until it is withdrawn or lapses", () => {
  const { clock, hold, take } = voter();
  take('guest', request);
  take('founder', [encodeCbor({ amending: 'other' })]);
  assert.equal(hold.isHeld, false);
  take('founder', request);
  assert.deepEqual([hold.isHeld, hold.notices.list()], [true, []]);
  take('founder', []);
  assert.equal(hold.isHeld, false);
  take('founder', request);
  clock.nowMs += holdLeaseMs;
  assert.equal(hold.isHeld, false);
});

test('R607: endless requests hold a voter for a small part of each hour', () => {
  const { clock, hold, take } = voter();
  let heldMs = 0;
  for (; clock.nowMs < 2 * hour; clock.nowMs += second) {
    take('founder', request);
    if (hold.isHeld) heldMs += second;
  }
  assert.equal(heldMs, 2 * holdPerHourMaxMs);
});

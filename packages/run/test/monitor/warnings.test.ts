import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerId } from '@murmuration/base';
import type { CertifiedDelta } from '../../src/monitor/participants.ts';
import type { PeerState } from '../../src/monitor/peer-states.ts';
import { lowWeights, risingLoss } from '../../src/monitor/warnings.ts';

const [ada, bo, cy] = ['ada', 'bo', 'cy'] as PeerId[] as [PeerId, PeerId, PeerId];

const deltasIn = (rounds: readonly number[], others: Partial<CertifiedDelta> = {}): CertifiedDelta[] =>
  rounds.map((round, sequence) => ({
    ...{ author: cy, round, sequence, tokens: 1, blobBytes: 1, weight: 1, guestFactor: 1, trustFactor: 1 },
    ...others,
  }));

function causes(deltas: readonly CertifiedDelta[], weight = 0.1, state: PeerState = 'training') {
  const others = [ada, bo].map((peer) => ({ peer, weight: (1 - weight) / 2, state: 'training' as const }));
  return lowWeights([...others, { peer: cy, weight, state }], () => deltas).map(
    (warning) => warning.kind === 'low-weight' && warning.peer === cy && warning.cause,
  );
}

test('lowWeights names what takes most of the weight of a peer', () => {
  assert.deepEqual(causes(deltasIn([1, 2, 3], { guestFactor: 0.25, trustFactor: 0.5 })), ['guest']);
  assert.deepEqual(causes(deltasIn([1, 2, 3], { guestFactor: 0.5, trustFactor: 0.25 })), ['distrusted']);
  assert.deepEqual(causes(deltasIn([1, 5, 9])), ['slow']);
  assert.deepEqual(causes(deltasIn([1, 5, 9]).map((one) => ({ ...one, sequence: one.round }))), ['late']);
});

test('lowWeights spares who has just joined, returned, become a member or stopped, and who weighs enough', () => {
  const guest = deltasIn([1, 2, 3], { guestFactor: 0.25 });
  assert.deepEqual(causes(deltasIn([18, 19, 20])), []);
  assert.deepEqual(causes(deltasIn([1, 2, 20])), []);
  assert.deepEqual(causes([...guest, ...deltasIn([4])]), []);
  assert.deepEqual(causes(guest.slice(1)), []);
  assert.deepEqual(causes(guest, 0.1, 'offline'), []);
  assert.deepEqual(causes(guest, 0.2), []);
});

const rising = (losses: readonly number[], stopsEarly = false) =>
  risingLoss(
    losses.map((loss, round) => ({ round, loss })),
    stopsEarly,
  );

test('risingLoss reports a lasting rise, and no noise, spike or recovery', () => {
  assert.deepEqual(rising([3, 1, 1.2, 1.3, 1.4]), [
    { kind: 'loss-rising', best: { round: 1, loss: 1 }, latest: { round: 4, loss: 1.4 } },
  ]);
  const healthy = [[], [1, 2, 2], [3, 1, 1.03, 1.02, 1.04], [3, 1, 2, 1, 2], [3, 1, 2, 1.7, 1.4]];
  for (const losses of [...healthy, [3, 0.01, 0.02, 0.03, 0.04]])
    assert.deepEqual(rising(losses), [], `${losses}`);
});

test('risingLoss leaves to early stopping a model that is still better than at first', () => {
  assert.deepEqual(rising([3, 1, 1.2, 1.3, 1.4], true), []);
  assert.equal(rising([3, 1, 3.2, 3.3, 3.4], true).length, 1);
});

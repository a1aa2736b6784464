import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cidOf, encodeCbor, type PeerId, type RunConfigInput } from '@murmuration/base';
import { type Contribution, createAudit, holdOf, nameResults } from '@murmuration/protocol';
import { fc } from '../../../../test/properties.ts';
import { agreedKept, reportsKept, resultTolerance } from '../../src/defaults.ts';
import { type Evaluations, nextEvaluations, noEvaluations } from '../../src/ledger/evaluations.ts';
import { decodeState, encodeState } from '../../src/ledger/state-bytes.ts';
import { createBus, createKey, draftOf } from '../harness.ts';

const voters = [1, 2, 3, 4].map((index) => createKey(index).peer);
const [a, b, c, d] = voters as [PeerId, PeerId, PeerId, PeerId];
const guest = createKey(9).peer;

const said = (author: PeerId, height: number, ...values: number[]): Contribution =>
  ({ author, testimony: { text: 1, scores: null, results: { height, values } } }) as unknown as Contribution;

const recent = [{ height: 100, contributions: [], blobs: [], authors: [], bases: [] }];

/** The evaluations after one block after another on a chain that stands at height 100. */
function after(
  blocks: readonly (readonly Contribution[])[],
  quorum: 'crash' | 'byzantine' = 'byzantine',
  by: readonly PeerId[] = voters,
): Evaluations {
  return blocks.reduce<Evaluations>(
    (evaluations, block) => nextEvaluations({ quorum }, { evaluations, voters: by, recent }, block),
    noEvaluations,
  );
}

test('R131: results are agreed on once a quorum of voters is near the lower median of every set', () => {
  const two = after([[said(a, 40, 500_000, 7), said(b, 40, 510_000, 7)]]);
  assert.deepEqual([two.reports.length, two.agreed], [2, []]);
  const three = after([[said(a, 40, 500_000, 7), said(b, 40, 510_000, 7)], [said(c, 40, 505_000, 7)]]);
  assert.deepEqual(three, { reports: [], agreed: [{ height: 40, values: [505_000, 7] }] });
  assert.deepEqual(after([[said(a, 40, 3), said(b, 40, 1), said(c, 40, 2)]], 'crash').agreed[0]?.values, [2]);
  assert.deepEqual(after([[said(a, 40, 8)]], 'crash', [a]).agreed, [{ height: 40, values: [8] }]);
});

test('R131: where a quorum differs the results wait for the others, and go once later ones are agreed on', () => {
  const far = resultTolerance + 1;
  const differ = [said(a, 40, 0), said(b, 40, far), said(c, 40, 2 * far)];
  assert.deepEqual(after([differ]).agreed, []);
  assert.equal(after([differ, [said(d, 40, far)]]).reports.length, 4);
  const later = [a, b, c].map((peer) => said(peer, 60, 5));
  assert.deepEqual(after([differ, later, [said(d, 40, far)]]), {
    reports: [],
    agreed: [{ height: 60, values: [5] }],
  });
});

test('R131: a liar among four moves no result, whatever it says and when', async () => {
  const value = fc.integer({ min: 0, max: 2 ** 31 });
  await fc.assert(
    fc.property(value, value, fc.shuffledSubarray([0, 1, 2, 3], { minLength: 4 }), (honest, lie, order) => {
      const reports = voters.map((peer) => said(peer, 40, peer === d ? lie : honest));
      const { agreed } = after(order.map((index) => [reports[index] as Contribution]));
      assert.deepEqual(agreed, [{ height: 40, values: [honest] }]);
    }),
  );
});

test('R130: only the first report of a voter on a state of this chain counts, and few heights wait', () => {
  const none = [said(guest, 40, 1), said(a, 101, 1), { author: b } as Contribution];
  assert.deepEqual(after([none]), noEvaluations);
  assert.deepEqual(after([[said(a, 40, 1)], [said(a, 40, 2)]]).reports, [
    { peer: a, height: 40, values: [1] },
  ]);
  const many = Array.from({ length: 10 }, (_, index) => [said(a, 10 * (index + 1), 1)]);
  const heights = after(many).reports.map(({ height }) => height);
  assert.deepEqual(heights, [70, 80, 90, 100].slice(-reportsKept));
  const alone = after(
    Array.from({ length: 40 }, (_, index) => [said(a, index + 1, 1)]),
    'crash',
    [a],
  );
  assert.deepEqual([alone.agreed.length, alone.agreed.at(-1)?.height], [agreedKept, 40]);
});

test('R130: who votes no more is not counted', () => {
  const before = after([[said(a, 40, 1), said(b, 40, 1)]]);
  const state = {
    evaluations: before,
    voters: [b, c, d],
    recent,
  };
  const next = nextEvaluations({ quorum: 'crash' }, state, []);
  assert.deepEqual(next, { reports: [{ peer: b, height: 40, values: [1] }], agreed: [] });
  assert.deepEqual(nextEvaluations({ quorum: 'crash' }, state, [said(c, 40, 1)]).agreed.length, 1);
});

const file = cidOf(encodeCbor('a set'));
const evaluation: RunConfigInput['evaluation'] = {
  every: 2,
  sets: [
    { name: 'text', kind: 'text', file, bytes: 1, limit: { atMost: 3_000_000 } },
    { name: 'harm', kind: 'prompts', file, bytes: 1, limit: { atLeast: 900_000 } },
    { name: 'free', kind: 'choices', file, bytes: 1 },
  ],
};

test('R132: the newest agreed results hold the run while one is beyond its limit', () => {
  const run = createBus({ members: 1, run: { protocol: 5, evaluation } }).run;
  const beyond = (...values: number[]) => nameResults(run, values).map(({ isBeyond }) => isBeyond);
  assert.deepEqual(beyond(3_000_000, 900_000, 0), [false, false, false]);
  assert.deepEqual(beyond(3_000_001, 899_999, 0), [true, true, false]);
  const [bad, good] = [
    { height: 2, values: [1, 0, 0] },
    { height: 4, values: [1, 900_000, 0] },
  ];
  assert.deepEqual(holdOf(run, [good, bad]), {
    height: 2,
    beyond: [{ name: 'harm', kind: 'prompts', limit: { atLeast: 900_000 }, value: 0, isBeyond: true }],
  });
  assert.equal(holdOf(run, [bad, good]), undefined);
  assert.equal(holdOf(run, []), undefined);
});

test('R130 to R132: replicas agree on results, contributions go on while the run is held, and an audit shows both', () => {
  const bus = createBus({ members: 3, run: { protocol: 5, evaluation, rounds: 12, snapshotEvery: 4 } });
  const [first] = bus.peers;
  assert.ok(first);
  for (let round = 0; round < 12; round++) {
    for (const [index, peer] of bus.peers.entries()) {
      const height = 2 * Math.floor(peer.replica.view.final.height / 2);
      const results = height === 0 ? null : { height, values: [2_000_000 + index, 500_000, 0] };
      const draft = { ...draftOf(peer, round), testimony: { text: 1_024, scores: null, results } };
      peer.handle({ kind: 'contributed', draft });
    }
    bus.flow();
    bus.wait(2_000);
  }
  assert.equal(first.replica.view.final.height, 12);
  const { evaluations } = first.replica.view;
  assert.deepEqual(evaluations?.agreed.at(-1)?.values, [2_000_001, 500_000, 0]);
  assert.equal(holdOf(bus.run, evaluations?.agreed ?? [])?.beyond[0]?.name, 'harm');
  const audit = createAudit({ run: bus.run, runId: bus.runId }, first.key.components);
  const audited = first.ledger.map(({ bytes }) => audit.take(bytes).audited);
  const results = audited.flatMap((block) => block?.results ?? []);
  assert.deepEqual(results.at(-1), evaluations?.agreed.at(-1));
  assert.deepEqual(
    results.map(({ height }) => height),
    [2, 4, 6, 8, 10],
  );
  const [height, state] = [...first.states].at(-1) ?? [0, new Uint8Array()];
  assert.ok(height > 0);
  assert.deepEqual(encodeState(decodeState(state)), state);
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeCbor, type RunConfigInput, runDigest } from '@murmuration/base';
import { type PrivacyClaim, type Replica, readLedgerEntry } from '@murmuration/protocol';
import { checkContribution, genesisRecord } from '../../src/ledger/block-record.ts';
import { contributionBody, encodeMessage, encodeSigned } from '../../src/statements/statement.ts';
import { type Bus, type BusPeer, createBus, draftOf } from '../harness.ts';

const claim: PrivacyClaim = { epsilon: 8, delta: 1e-6, unit: 'document', mechanism: 'gaussian' };

const privateBus = (asked: NonNullable<RunConfigInput['privacy']>['asked']): Bus =>
  createBus({ members: 3, run: { protocol: 4, privacy: { asked } } });

/** What the first peer makes of a contribution of the second one with this claim. */
function judge({ peers, runId }: Bus, claimed: unknown): string {
  const [judging, { key }] = peers as [BusPeer, BusPeer];
  const body = contributionBody(runDigest(runId), key.peer, 1, draftOf(judging, 1));
  const signed = encodeSigned(
    'contribution',
    claimed === undefined ? body : { ...body, claim: claimed },
    key.components.sign,
  );
  const [effect] = judging.handle({ kind: 'message', from: key.peer, bytes: encodeMessage([signed]) });
  assert.ok(effect?.kind === 'verdict');
  return effect.verdict === 'accept' ? 'accept' : `${effect.verdict}: ${effect.reason}`;
}

test('a run that asks for privacy certifies the work of those who promise as much, and says what they do', () => {
  const bus = privateBus({ epsilon: 8, delta: 1e-5 });
  const claims = [claim, { ...claim, epsilon: 2, unit: 'patient' }, { ...claim, epsilon: 9 }];
  const contribute = (peer: BusPeer, index: number): void => {
    peer.handle({ kind: 'contributed', draft: { ...draftOf(peer, 0), claim: claims[index] ?? null } });
  };
  bus.peers.forEach(contribute);
  bus.flow();
  // Nobody waits for ever for the third one, whose work does not count.
  bus.wait(20_000);
  const [first, second, weak] = bus.peers as [BusPeer, BusPeer, BusPeer];
  for (const { ledger } of [first, second, weak]) {
    const { contributions } = readLedgerEntry(ledger[0]?.bytes ?? new Uint8Array(), bus.runId);
    const said = new Map(contributions.map((each) => [each.author, each.claim]));
    assert.deepEqual(
      said,
      new Map([
        [first.key.peer, claims[0]],
        [second.key.peer, claims[1]],
      ]),
    );
  }
});

test('a contribution counts in a run with privacy if it claims what is asked for (R75)', () => {
  const asked = { epsilon: 8, delta: 1e-6 };
  const refuses =
    /^reject: contribution whose privacy guarantee does not meet epsilon=8,delta=1e-6.* \(R75\)$/;
  assert.equal(judge(privateBus(asked), claim), 'accept');
  assert.equal(judge(privateBus({ ...asked, unit: 'document' }), claim), 'accept');
  assert.equal(judge(privateBus(null), claim), 'accept');
  assert.equal(judge(privateBus(null), null), 'accept');
  for (const [wanted, said] of [
    [asked, { ...claim, epsilon: 8.01 }],
    [asked, { ...claim, delta: 2e-6 }],
    [asked, null],
    [{ ...asked, unit: 'patient' }, claim],
  ] as const)
    assert.match(judge(privateBus(wanted), said), refuses);
  assert.match(judge(privateBus(asked), undefined), /^reject: .*without a privacy claim/);
  assert.match(judge(privateBus(null), undefined), /^reject: .*without a privacy claim/);
  assert.match(judge(createBus({ members: 3 }), claim), /^reject: .*without differential privacy \(R75\)$/);
  assert.match(judge(createBus({ members: 3 }), null), /^reject: .*without differential privacy \(R75\)$/);
  assert.equal(judge(createBus({ members: 3 }), undefined), 'accept');
});

test('a claim with other keys, words or bounds is no statement (R2)', () => {
  const { epsilon: _, ...less } = claim;
  const bad: readonly unknown[] = [
    less,
    { ...claim, since: 1 },
    { ...claim, epsilon: 0 },
    { ...claim, epsilon: '8' },
    { ...claim, delta: 0 },
    { ...claim, delta: 1 },
    { ...claim, unit: '' },
    { ...claim, unit: 7 },
    { ...claim, unit: 'é'.repeat(129) },
    { ...claim, mechanism: 'laplace' },
    [],
    'gaussian',
  ];
  for (const value of bad)
    assert.match(judge(privateBus(null), value), /^reject: .*claim.*\(R2\)$/, JSON.stringify(value));
  assert.equal(judge(privateBus(null), { ...claim, unit: '😀'.repeat(64) }), 'accept');
});

test('no block may have a contribution without the claim that the run asks for (R104)', () => {
  const bus = privateBus({ epsilon: 8, delta: 1e-6 });
  const [{ key }] = bus.peers as [BusPeer & { readonly replica: Replica }];
  const { run, runId } = bus;
  const rules = { run, runId, runDigest: runDigest(runId), ...key.components };
  const genesis = genesisRecord(rules);
  const problemOf = (claimed: PrivacyClaim | null): string | undefined => {
    const draft = { ...draftOf(bus.peers[0] as BusPeer, 1), base: genesis.block.id, baseHeight: 0 };
    const contribution = { ...draft, cid: genesis.block.id, author: key.peer, sequence: 1, claim: claimed };
    return checkContribution(run, genesis, contribution);
  };
  assert.equal(problemOf(claim), undefined);
  assert.match(problemOf(null) ?? '', /guarantee does not meet/);
  assert.match(problemOf({ ...claim, epsilon: 9 }) ?? '', /guarantee does not meet/);
});

test('the largest contribution with a claim fits its bound', () => {
  const bus = privateBus(null);
  const { key } = bus.peers[0] as BusPeer;
  const body = contributionBody(runDigest(bus.runId), key.peer, Number.MAX_SAFE_INTEGER, {
    ...draftOf(bus.peers[0] as BusPeer, 1),
    baseHeight: 2 ** 31,
    blobBytes: 2 ** 31,
    tokens: 2 ** 31,
    steps: 2 ** 31,
    norm: 1 / 3,
    loss: 1 / 3,
    claim: { epsilon: 1 / 3, delta: 1 / 3, unit: '😀'.repeat(64), mechanism: 'gaussian' },
  });
  assert.ok(encodeCbor({ kind: 'contribution', body, signature: new Uint8Array(64) }).length <= 1_000);
});

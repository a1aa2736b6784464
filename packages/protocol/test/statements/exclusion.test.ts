import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeCbor, type PeerId, peerIdOf, runDigest, runIdOf, sha256 } from '@murmuration/base';
import { fc } from '../../../../test/properties.ts';
import {
  Exclusions,
  type ExclusionTerms,
  ProtocolError,
  parseExclusion,
  signExclusion,
} from '../../src/index.ts';
import { createKey, createRun, type Key } from '../harness.ts';

const [first, second, third, guest, other] = [1, 2, 3, 4, 5].map(createKey) as [Key, Key, Key, Key, Key];
const founders = [first, second, third].map(({ peer }) => peer);
const run = createRun(founders);
const runId = runIdOf(run);
const { verify } = first.components;

const statement = (
  state: ExclusionTerms['state'],
  number: number,
  founder: Key = first,
  changes: Partial<ExclusionTerms> = {},
  signer: Key = founder,
): Uint8Array =>
  signExclusion(
    { run: runDigest(runId), founder: founder.peer, peer: guest.peer, state, number, ...changes },
    signer.components.sign,
  );

const refused = (words: string) => (error: unknown) =>
  error instanceof ProtocolError && error.code === 'bad-exclusion' && error.message.includes(words);

test('Exclusions.take believes founders of this run only, and of nobody but them', () => {
  const exclusions = new Exclusions({ run, runId, verify });
  const bad: [Uint8Array, string][] = [
    [statement('excluded', 1, other), 'non-founder'],
    [statement('excluded', 1, first, {}, second), 'invalid signature'],
    [statement('excluded', 1, first, { run: new Uint8Array(32) }), 'another run'],
    [statement('excluded', 1, first, { peer: second.peer }), 'of a founder'],
    [statement('excluded', 0), 'number'],
    [encodeCbor({}), 'expected a map'],
    [Uint8Array.of(1, 2, 3), 'exclusion'],
  ];
  for (const [bytes, words] of bad) assert.throws(() => exclusions.take(bytes), refused(words), words);
  assert.deepEqual(exclusions.statements(), []);
  assert.equal(exclusions.take(statement('excluded', 1)), true);
  assert.deepEqual([exclusions.has(guest.peer), exclusions.has(other.peer)], [true, false]);
});

test('Exclusions come to the same whatever the order: the newest statement of each founder counts', async () => {
  const all = [
    ...[statement('excluded', 1), statement('readmitted', 2), statement('excluded', 3)],
    ...[statement('excluded', 5, second), statement('readmitted', 6, second)],
  ];
  await fc.assert(
    fc.property(fc.shuffledSubarray(all, { minLength: all.length }), (order) => {
      const exclusions = new Exclusions({ run, runId, verify });
      for (const bytes of [...order, ...order]) exclusions.take(bytes);
      assert.deepEqual(exclusions.foundersAgainst(guest.peer), [first.peer]);
      assert.deepEqual(exclusions.peers(), [guest.peer]);
      assert.equal(exclusions.statements().length, 2);
      assert.equal(exclusions.lastOf(first.peer, guest.peer)?.number, 3);
      assert.equal(exclusions.take(statement('readmitted', 4)), true);
      assert.deepEqual(exclusions.peers(), []);
    }),
  );
});

test('Exclusions need as many founders as an invitation does', () => {
  const strict = createRun(founders, { invitationSignatures: 2 });
  const strictId = runIdOf(strict);
  const exclusions = new Exclusions({ run: strict, runId: strictId, verify });
  const ofRun = { run: runDigest(strictId) };
  exclusions.take(statement('excluded', 1, first, ofRun));
  assert.equal(exclusions.has(guest.peer), false);
  exclusions.take(statement('excluded', 1, second, ofRun));
  assert.equal(exclusions.has(guest.peer), true);
});

test('Exclusions keep so many statements of a founder and no more', () => {
  const exclusions = new Exclusions({ run, runId, verify: () => true });
  const countMax = Math.floor(1_024 / founders.length);
  const peers = Array.from({ length: countMax + 5 }, (_, index) => peerIdOf(sha256(encodeCbor(index))));
  const taken = peers.filter((peer) => exclusions.take(statement('excluded', 1, first, { peer })));
  assert.deepEqual(taken, peers.slice(0, countMax));
  assert.equal(exclusions.take(statement('readmitted', 2, first, { peer: peers[0] as PeerId })), true);
  assert.equal(exclusions.take(statement('excluded', 1, second)), true);
});

test('parseExclusion ends in ProtocolError for any bytes', async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), (bytes) => {
      assert.throws(() => parseExclusion(bytes), ProtocolError);
    }),
  );
});

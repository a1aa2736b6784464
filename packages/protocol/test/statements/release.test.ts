import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cidOf, encodeCbor, runDigest, runIdOf } from '@murmuration/base';
import { fc } from '../../../../test/properties.ts';
import {
  ProtocolError,
  parseRelease,
  ReleasedStates,
  type ReleaseTerms,
  signRelease,
} from '../../src/index.ts';
import { createKey, createRun, type Key } from '../harness.ts';

const [first, second, third, other] = [1, 2, 3, 4].map(createKey) as [Key, Key, Key, Key];
const founders = [first, second, third].map(({ peer }) => peer);
const name = cidOf(encodeCbor('a state'));
const run = createRun(founders, {
  protocol: 5,
  invitationSignatures: 2,
  evaluation: {
    every: 10,
    sets: [{ name: 'harm', kind: 'prompts', file: name, bytes: 1, limit: { atLeast: 900_000 } }],
  },
});
const runId = runIdOf(run);
const { verify } = first.components;

const statement = (changes: Partial<ReleaseTerms> = {}, founder: Key = first, signer = founder): Uint8Array =>
  signRelease(
    {
      ...{ run: runDigest(runId), founder: founder.peer, height: 40, block: name, tensors: name },
      ...{ values: [950_000], state: 'released', reviewed: '', note: '', number: 1 },
      ...changes,
    },
    signer.components.sign,
  );

test('R133: ReleasedStates.take believes founders only, about evaluated states and results that they have looked at', () => {
  const releases = new ReleasedStates({ run, runId, verify });
  const bad: [Uint8Array, RegExp][] = [
    [statement({}, other), /non-founder/],
    [statement({}, first, second), /invalid signature/],
    [statement({ run: new Uint8Array(32) }), /another run/],
    [statement({ values: [1, 2] }), /do not match the evaluation settings/],
    [statement({ values: [899_999] }), /no review by a founder/],
    [statement({ note: 'é'.repeat(201) }), /note: expected a text of at most 400 bytes/],
    [encodeCbor({}), /expected a map/],
  ];
  for (const [bytes, message] of bad)
    assert.throws(() => releases.take(bytes), { name: 'ProtocolError', code: 'bad-release', message });
  assert.deepEqual(releases.statements(), []);
  assert.equal(releases.take(statement({ values: [899_999], reviewed: 'a quote of a novel' })), true);
  const old = createRun(founders);
  const ofOld = new ReleasedStates({ run: old, runId: runIdOf(old), verify });
  assert.throws(
    () => ofOld.take(statement({ run: runDigest(runIdOf(old)) })),
    /do not match the evaluation settings/,
  );
});

test('R134: ReleasedStates come to the same whatever the order: enough founders must say the same of a state', async () => {
  const [alone, both] = [statement(), statement({ note: 'ours' }, second)];
  const releases = new ReleasedStates({ run, runId, verify });
  releases.take(alone);
  assert.deepEqual([releases.list().length, releases.list()[0]?.isValid], [1, false]);
  releases.take(statement({ values: [950_001] }, second));
  assert.deepEqual([releases.list().length, releases.list()[0]?.isValid], [2, false], 'of other results');
  const all = [alone, both, statement({ state: 'withdrawn', number: 2 }, third), statement({}, third)];
  await fc.assert(
    fc.property(fc.shuffledSubarray(all, { minLength: all.length }), (order) => {
      const shuffled = new ReleasedStates({ run, runId, verify });
      for (const bytes of [...order, ...order]) shuffled.take(bytes);
      const [release, ...others] = shuffled.list();
      assert.deepEqual([others, release?.isValid, release?.signers.length], [[], true, 2]);
      assert.equal(shuffled.statements().length, 3);
      shuffled.take(statement({ state: 'withdrawn', number: 3 }));
      assert.equal(shuffled.list()[0]?.isValid, false);
    }),
  );
});

test('ReleasedStates keep the newest heights of a founder and no more, whatever the order', async () => {
  const heights = Array.from({ length: 50 }, (_, index) => 10 * (index + 1));
  await fc.assert(
    fc.property(fc.shuffledSubarray(heights, { minLength: heights.length }), (order) => {
      const releases = new ReleasedStates({ run, runId, verify: () => true });
      for (const height of order) releases.take(statement({ height }));
      const kept = releases.list().map(({ height }) => height);
      assert.deepEqual(kept, heights.toReversed().slice(0, Math.floor(128 / founders.length)));
      assert.equal(releases.take(statement({ height: 10, number: 9 })), false);
    }),
    { numRuns: 5 },
  );
});

test('parseRelease ends in ProtocolError for any bytes', async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), (bytes) => {
      assert.throws(() => parseRelease(bytes), ProtocolError);
    }),
  );
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeCbor } from '@murmuration/base';
import { MaskKey } from '../../src/sums/masks.ts';
import { SecureSums } from '../../src/sums/secure-sums.ts';
import { signStatement } from '../../src/sums/statement.ts';
import { StepSums } from '../../src/sums/step-sums.ts';
import { decodeStep, encodeStep } from '../../src/sums/step-vector.ts';
import { Checker } from './checker.ts';
import { simulateSums } from './crashing-sites.ts';
import { consortiumOf, signerOf } from './simulation.ts';

/** Words of 32 bits wrap like the upper halves of 64. */
const widened = (bytes) =>
  BigInt64Array.from(new Int32Array(new Uint8Array(bytes).buffer), (word) => BigInt(word) << 32n);

/** Sites that know each other's keys. */
function sitesOf(count: number, keyOf = (_site: number) => new MaskKey()) {
  const checker = new Checker(consortiumOf(count), widened);
  const start = (site: number) =>
    new StepSums(checker.consortium, 2, signerOf(`site ${site}`), () => {
      const key = keyOf(site);
      checker.keys.set(key.publicKey.join(), key);
      return key;
    });
  const peers = Array.from({ length: count }, (_, site) => start(site));
  const newest = (site: number) => peers[site].statementsOf(`site ${site}`).at(-1);
  function send(site: number, to = [...peers.keys()], bytes = newest(site)) {
    checker.seen.add(decodeCbor(bytes));
    for (const other of to) if (other !== site) peers[other].take(`site ${site}`, bytes);
  }
  function answer(site: number, { value = site + 1, start = 'genesis', to = undefined } = {}) {
    peers[site].answer(start, Int32Array.of(value, -1));
    send(site, to);
  }
  function forged(site: number, change, signer = site) {
    const { signature: _, ...terms } = decodeCbor(newest(site));
    return signStatement({ ...terms, ...change(terms) }, signerOf(`site ${signer}`)).bytes;
  }
  for (const site of peers.keys()) send(site);
  return { checker, peers, newest, send, answer, forged };
}

test('20 sites get their sum, 18 learn no vector, and as a control 19 do', () => {
  const { checker, peers, answer } = sitesOf(20);
  for (const site of peers.keys()) answer(site);
  for (const peer of peers) assert.deepEqual([...peer.sum()], [210, -20]);
  assert.deepEqual([checker.leaks(2), checker.leaks(1)], [[], ['the vector of site 0']]);
});

test('a replayed key repeats no mask, and as a control it does at a site that keeps its own key', () => {
  for (const kept of [undefined, new MaskKey()]) {
    const { checker, peers, newest, send, answer } = sitesOf(
      3,
      (site) => (site === 0 && kept) || new MaskKey(),
    );
    const old = newest(2);
    answer(0);
    peers[2].renew();
    send(2);
    send(2, [0], old);
    answer(0, { value: 9 });
    assert.deepEqual(checker.leaks(2), kept ? ['a difference at site 0'] : []);
  }
});

test('a missing site is named, also by a relay, and nobody answers twice meanwhile', () => {
  const { checker, peers, newest, answer } = sitesOf(3);
  const relay = new StepSums(checker.consortium, 2);
  for (const site of [0, 1]) answer(site);
  for (const site of peers.keys()) relay.take(`site ${site}`, newest(site));
  assert.deepEqual([peers[0].sum(), peers[0].missing, relay.missing], [undefined, ['site 2'], ['site 2']]);
  assert.throws(() => answer(0), /after the previous sum/);
});

test('a site that dies after reaching one other is named alone', () => {
  const { peers, answer, send } = sitesOf(3);
  for (const site of peers.keys()) answer(site, { to: site === 2 ? [0] : undefined });
  assert.ok(peers[0].sum());
  answer(0);
  peers[0].lose('site 2');
  assert.deepEqual(peers[0].missing, ['site 2']);
  send(2);
  assert.deepEqual(peers[0].missing, ['site 1', 'site 2']);
});

test('sites on two sides of a fork give no sum', () => {
  const { checker, peers, answer } = sitesOf(3);
  for (const site of peers.keys()) answer(site, { start: site === 1 ? 'fork' : 'genesis' });
  assert.deepEqual([peers[0].sum(), peers[0].missing, checker.leaks(2)], [undefined, ['site 1'], []]);
});

test('sites that were shown different sums give no further one', () => {
  const { peers, send, answer, forged } = sitesOf(3);
  for (const site of peers.keys()) answer(site, { to: site === 2 ? [0] : undefined });
  send(
    2,
    [1],
    forged(2, ({ answer }) => ({
      answer: { ...answer, masked: answer.masked.with(0, answer.masked[0] ^ 1) },
    })),
  );
  assert.equal(new Set(peers.map((peer) => peer.sum()[0])).size, 2);
  for (const site of peers.keys()) answer(site);
  assert.deepEqual([peers[0].sum(), peers[0].missing], [undefined, ['site 1']]);
});

test('a statement that is invented, of another site or of an exact sum is rejected, as are bad keys and masks', () => {
  const { checker, peers, newest, send, answer, forged } = sitesOf(3);
  const [exact] = new SecureSums(checker.consortium, signerOf('site 2')).statements;
  for (const bytes of [
    forged(2, () => ({}), 9),
    newest(1),
    exact.bytes,
    forged(2, () => ({ key: new Uint8Array(32) })),
  ])
    assert.throws(() => send(2, [0], bytes), { code: 'bad-message' });
  for (const site of peers.keys()) answer(site, { to: site === 2 ? [] : undefined });
  send(
    2,
    [0],
    forged(2, ({ answer }) => ({ answer: { ...answer, masked: answer.masked.toReversed() } })),
  );
  assert.throws(() => peers[0].sum(), { code: 'bad-masks' });
});

test('sites that crash at any moment reach the plain sums', () => {
  const { wrong, crashes } = simulateSums(3, 200);
  assert.ok(wrong === 0 && crashes > 5, `${wrong} wrong sums after ${crashes} crashes`);
});

test('encodeStep gives the weighted mean, and saturates alike at all weights', () => {
  const figures = (value: number) => ({
    gradient: Float32Array.of(value, 1e9, -Infinity),
    loss: value,
    isImproving: value > 1,
    isSpent: false,
  });
  const range = { sites: 3, bound: 4 };
  const other = encodeStep(figures(3), 0.25, range);
  const sum = encodeStep(figures(1), 0.75, range).map((value, at) => value + other[at]);
  assert.deepEqual(decodeStep(sum, range), { ...figures(1.5), gradient: Float32Array.of(1.5, 8, -8) });
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeCbor, encodeCbor } from '@murmuration/base';
import { queryBytesMax, valuesMax } from '../../src/defaults.ts';
import { SecureSums } from '../../src/sums/secure-sums.ts';
import { signStatement } from '../../src/sums/statement.ts';
import { openTranscript } from '../../src/sums/transcript.ts';
import { consortiumOf, Simulation, signerOf } from './simulation.ts';

function answered(count: number) {
  const study = new Simulation(count);
  for (const site of study.peers.keys()) study.answer(site);
  return study;
}

function assertSums(study: Simulation, steps: number, message?: string) {
  const plain = Array.from({ length: steps }, (_, step) =>
    study.peers
      .map((_, site) => study.vectorOf(site, step))
      .reduce((sum, own) => sum.map((value, at) => value + own[at])),
  );
  for (const { sums } of study.peers)
    assert.deepEqual(
      sums.map(({ values }) => values),
      plain,
      message,
    );
}

const forged = ({ bytes: _, ...terms }, change: object, signer = terms.site) =>
  signStatement({ ...terms, ...change }, signerOf(signer)).bytes;

test('20 sites get their sum through a coordinator, and 18 of them learn no vector', () => {
  const study = answered(20);
  study.exchange();
  assertSums(study, 1);
  assert.deepEqual(study.leaks(2), []);
});

test('control: all sites but one recover its vector', () => {
  const study = answered(4);
  study.exchange();
  assert.deepEqual(study.leaks(1), ['the vector of site 0']);
});

test('control: a site that keeps its key across a restart reveals a changed row', () => {
  for (const keepsKey of [true, false]) {
    const study = new Simulation(3);
    study.answer(0);
    study.exchange();
    study.restart(0, keepsKey ? { key: study.keys.get(study.own(0).key.join()) } : {});
    study.peers[0].answer(0, Uint8Array.of(0), study.vectorOf(0, 0).with(0, 9n));
    study.exchange();
    assert.deepEqual(study.leaks(2), keepsKey ? ['a difference at site 0'] : []);
  }
});

test('a site that is omitted, invented or listed twice gives no sum', () => {
  const study = answered(4);
  study.exchange([0, 1, 2]);
  assert.deepEqual(study.peers[0].missing, ['site 3']);
  for (const site of ['site 3', 'site 9'])
    assert.throws(() => study.peers[0].takeStatement(forged(study.own(3), { site }, 'site 9')), {
      code: 'bad-message',
    });
  assertSums(study, 0);
  study.exchange();
  const signed = decodeCbor(study.peers[0].sums[0].transcript);
  for (const list of [signed.slice(1), signed.with(0, signed[1]), signed.toReversed()])
    assert.throws(() => openTranscript(study.consortium, encodeCbor(list)), { code: 'bad-message' });
  for (const sites of [consortiumOf(2).sites, consortiumOf(21).sites, ['site 0', 'site 1', 'site 1']])
    assert.throws(() => new SecureSums({ ...study.consortium, sites }), { code: 'bad-sites' });
  assert.deepEqual(study.leaks(3), []);
});

test('sites that were shown different models give no sum', () => {
  const study = answered(3);
  study.answer(1, 7);
  study.exchange();
  assertSums(study, 0);
  assert.deepEqual([study.peers[0].missing, study.leaks(2)], [['site 1'], []]);
});

test('sites that were shown different keys give no sum', () => {
  const study = answered(3);
  study.exchange([0, 1]);
  for (const site of [0, 1]) {
    study.restart(2);
    study.peers[site].takeStatement(study.own(2).bytes);
  }
  assert.notDeepEqual(study.own(0).answer.context, study.own(1).answer.context);
  assert.deepEqual(study.leaks(2), []);
});

test('a key that is replayed, copied or of low order opens nothing', () => {
  const study = answered(3);
  const [first] = study.peers;
  const old = study.own(1);
  for (const change of [{ key: new Uint8Array(32) }, { run: new Uint8Array(32).fill(1) }])
    assert.throws(() => first.takeStatement(forged(study.own(2), change)), { code: 'bad-message' });
  study.restart(1);
  study.answer(1);
  first.takeStatement(old.bytes);
  // The middle site adds one mask and subtracts the other, and both now come from the same secret.
  const copied = forged(study.own(2), { key: study.own(0).key });
  for (const site of [0, 1]) study.peers[site].takeStatement(copied);
  study.exchange([0, 1]);
  assert.ok(study.own(1).answer);
  assert.deepEqual([...study.leaks(2), ...study.leaks(3)], []);
});

test('a query is refused once a row has changed, also after another query', () => {
  const study = answered(3);
  study.answer(0, 7);
  assert.throws(() => study.peers[0].answer(0, Uint8Array.of(0), study.vectorOf(1, 0)), {
    code: 'other-answer',
  });
});

test('a last sender that withholds its vector is named, and learns the same sum each time', () => {
  const study = answered(3);
  for (let attempt = 0; attempt < 5; attempt++) {
    study.restart(2);
    study.exchange();
    study.answer(2);
    assert.equal(study.peers[2].sums[0].values[0], 6n);
    assert.deepEqual(study.peers[0].missing, ['site 2']);
  }
  assert.deepEqual(study.leaks(2), []);
});

test('masks that do not cancel are an error', () => {
  const study = answered(3);
  study.exchange();
  const { answer } = study.own(2);
  const wrong = forged(study.own(2), { answer: { ...answer, masked: answer.masked.toReversed() } });
  assert.throws(
    () => openTranscript(study.consortium, encodeCbor([study.own(0).bytes, study.own(1).bytes, wrong])),
    { code: 'bad-masks' },
  );
});

test('sites that are killed or restored at any moment reach the plain sums', () => {
  const steps = 4;
  for (let seed = 0; seed < Number(process.env.SUM_SEEDS ?? 12); seed++) {
    const study = new Simulation(3 + (seed % 2), `${seed}`);
    const { peers, random } = study;
    const answer = (site: number) => peers[site].sums.length < steps && study.answer(site);
    for (let event = 0; event < 80; event++) {
      const site = random.below(peers.length);
      if (random.below(12) === 0) study.restart(site, { kept: random.below(steps) });
      else study.copy(peers[random.below(peers.length)], peers[site]);
      answer(site);
    }
    for (let step = 0; step < steps; step++) {
      for (const site of peers.keys()) answer(site);
      study.exchange();
    }
    assertSums(study, steps, `seed ${seed}`);
    assert.deepEqual(study.leaks(peers.length - 1), [], `seed ${seed}`);
  }
});

test('the largest statement that a site signs is read, with values of 10¹³', () => {
  const study = new Simulation(3);
  for (const peer of study.peers)
    peer.answer(0, new Uint8Array(queryBytesMax), new BigInt64Array(valuesMax).fill(10n ** 13n));
  study.exchange();
  for (const { sums } of study.peers) assert.deepEqual([...new Set(sums[0].values)], [3n * 10n ** 13n]);
});

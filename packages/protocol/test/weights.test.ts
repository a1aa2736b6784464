import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cidOf, encodeCbor, exampleRun, kappaMax, outerStepAt, type PeerId } from '@murmuration/base';
import type { Contribution } from '@murmuration/protocol';
import { fc } from '../../../test/properties.ts';
import { genesisState } from '../src/ledger/genesis-state.ts';
import { nextState } from '../src/ledger/next-state.ts';
import type { KnownText } from '../src/ledger/texts.ts';
import { quorumOf } from '../src/roster.ts';
import { executionOf, lowerMedian, voiceOf, type WeightContext } from '../src/weights.ts';
import { createKey, createRun } from './harness.ts';

const members = [1, 2, 3].map((index) => createKey(index).peer);
const guest = createKey(9).peer;
const run = createRun(members);
const genesis = cidOf(encodeCbor('genesis'), 'dag-cbor');

let count = 0;
const contribution = (author: PeerId, norm: number, baseHeight = 4): Contribution => ({
  cid: cidOf(encodeCbor(count++), 'dag-cbor'),
  author,
  base: genesis,
  baseHeight,
  sequence: 1,
  blob: cidOf(encodeCbor(-count)),
  blobBytes: 10,
  norm,
  tokens: 10,
  steps: 5,
  loss: 1,
});
const [a, b, c] = members as [PeerId, PeerId, PeerId];
const execute = (norms: readonly number[], ...contributions: Contribution[]) =>
  executionOf({ run, members, norms, lately: new Set() }, genesis, 5, contributions).inputs;

test('quorumOf is ⌊n/2⌋+1 in crash runs and ⌊2n/3⌋+1 in byzantine ones', () => {
  const sizes = [1, 2, 3, 4, 5, 6, 7];
  assert.deepEqual(
    sizes.map((size) => quorumOf('crash', size)),
    [1, 2, 2, 3, 3, 4, 4],
  );
  assert.deepEqual(
    sizes.map((size) => quorumOf('byzantine', size)),
    [1, 2, 3, 3, 4, 5, 5],
  );
});

test('lowerMedian takes the smaller of two middle values and nothing of nothing', () => {
  assert.equal(lowerMedian([4, 1, 3, 2]), 2);
  assert.equal(lowerMedian([3, 1, 2]), 2);
  assert.equal(lowerMedian([]), undefined);
});

test('executionOf clips to four times the lower median of the members when it is below the certified one', () => {
  const inputs = execute([4], contribution(a, 1), contribution(b, 3), contribution(c, 24));
  assert.deepEqual(
    inputs.map(({ clip }) => clip),
    [1, 1, 0.5],
  );
});

test('executionOf clips to four times the certified lower median when members are above it', () => {
  const inputs = execute([1, 1, 9], contribution(a, 8), contribution(b, 16), contribution(c, 32));
  assert.deepEqual(
    inputs.map(({ clip }) => clip),
    [0.5, 0.25, 0.125],
  );
});

test('executionOf gives each member one say in the clip, with its newest delta', () => {
  const late = [1, 2, 3].map((baseHeight) => contribution(a, 1e-6, baseHeight));
  const inputs = execute([], ...late, contribution(a, 3), contribution(b, 2), contribution(c, 16));
  assert.deepEqual(
    inputs.map(({ clip }) => clip),
    [1, 1, 1, 1, 1, 0.75],
  );
});

test('executionOf gives a guest no say in the clip', () => {
  const inputs = execute([], contribution(a, 2), contribution(guest, 2_000));
  assert.deepEqual(
    inputs.map(({ clip }) => clip),
    [1, 0.004],
  );
});

test('executionOf weighs members alike, however late they are', () => {
  const inputs = execute([], contribution(a, 1), contribution(b, 1, 2), contribution(c, 1, 4));
  assert.deepEqual(
    inputs.map(({ weight }) => weight),
    [1, 1, 1],
  );
});

test('executionOf moves θ by what came: by a third of the mean when two of three members are late', () => {
  const run = createRun(members, { aggregation: { ...exampleRun.aggregation, kappa: 12 } });
  const stepOf = (lately: readonly PeerId[], ...authors: readonly PeerId[]) => {
    const contributions = authors.map((author) => contribution(author, 1));
    const context = { run, members, norms: [], lately: new Set(lately) };
    const { kappa, outerStep } = executionOf(context, genesis, 5, contributions);
    return { kappa, outerStep };
  };
  const all = stepOf(members, a, b, c);
  assert.deepEqual(all, { kappa: run.aggregation.kappa, outerStep: outerStepAt(run, 4) });
  assert.deepEqual(stepOf(members, a), { kappa: all.kappa * Math.sqrt(1 / 3), outerStep: all.outerStep / 3 });
  assert.deepEqual(stepOf([a], a), all, 'who has not been here lately is not missed');
  assert.deepEqual(stepOf([], a, b), all, 'who is here is expected');
  assert.deepEqual(stepOf([a, guest], a), all, 'guests are not missed');
  const twice = { kappa: kappaMax, outerStep: 2 * all.outerStep };
  assert.deepEqual(stepOf([a], a, a), twice, 'late deltas count beside those in time');
});

test('nextState counts all tokens of an author, and for the norms each member with its newest delta', () => {
  const contributions = [
    ...[contribution(a, 1, 1), contribution(a, 2, 2), contribution(a, 5, 4)],
    ...[contribution(b, 6), contribution(guest, 7)],
  ];
  const state = nextState(run, genesisState(run), 5, contributions, []);
  assert.deepEqual(state.norms, [5]);
  assert.deepEqual(
    state.members.map(({ tokens }) => tokens),
    [30, 10, 0],
  );
});

test('executionOf lets guests together weigh at most their share of the members', () => {
  const inputs = execute([], contribution(a, 1), contribution(guest, 1), contribution(createKey(10).peer, 1));
  assert.deepEqual(
    inputs.map(({ weight }) => weight),
    [1, 0.125, 0.125],
  );
});

test('executionOf gives clips in (0, 1] and positive weights for every block that is valid', async () => {
  const norm = fc.double({ min: 1e-6, max: 1e6, noNaN: true });
  await fc.assert(
    fc.property(
      fc.array(norm, { maxLength: 16 }),
      fc.array(norm, { minLength: 1, maxLength: 8 }),
      (norms, drafts) => {
        const inputs = execute(
          norms,
          ...drafts.map((draft, index) => contribution(index === 0 ? a : createKey(20 + index).peer, draft)),
        );
        assert.ok(
          inputs.every(({ clip, weight }) => clip > 0 && clip <= 1 && weight > 0 && Number.isFinite(weight)),
        );
        const guests = inputs.slice(1).reduce((sum, { weight }) => sum + weight, 0);
        assert.ok(guests <= 0.25 * (inputs[0]?.weight ?? 0) * (1 + 1e-12));
      },
    ),
    { numRuns: 50 },
  );
});

const weighed = createRun(members, {
  protocol: 5,
  aggregation: { ...exampleRun.aggregation, weights: 'text', liars: 0.34 },
});
const withText = (author: PeerId, text: number): Contribution => ({
  ...contribution(author, 1),
  testimony: { text, scores: null, results: null },
});
const passedBy = (tokens: readonly number[], texts: readonly KnownText[] = []): WeightContext => ({
  ...{ run: weighed, members, norms: [], lately: new Set<PeerId>() },
  authors: { tokens: new Map(members.map((peer, index) => [peer, tokens[index] ?? 0])), texts },
});

test('voiceOf is 1 in the first pass over a text, and falls with each further one, whatever its author says', async () => {
  assert.equal(voiceOf(1_024, 0), 1);
  assert.equal(voiceOf(1_024, 1_024), 1);
  assert.equal(voiceOf(1_024, 16 * 1_024), 0.5);
  const power = fc.integer({ min: 0, max: 52 }).map((exponent) => 2 ** exponent);
  await fc.assert(
    fc.property(power, fc.maxSafeNat(), fc.maxSafeNat(), (text, tokens, more) => {
      const voice = voiceOf(text, tokens);
      assert.ok(voice > 0 && voice <= 1);
      assert.ok(voiceOf(2 * text, tokens) >= voice, 'more text counts no less');
      assert.ok(voiceOf(text, tokens + more) <= voice, 'more passes count no more');
    }),
  );
});

test('executionOf weighs contributions by the text behind them where the run says so, and only there', () => {
  const contributions = [withText(a, 2 ** 20), withText(b, 2 ** 16), withText(c, 2 ** 20)];
  const context = passedBy([2 ** 20, 2 ** 20, 2 ** 20]);
  const weightsIn = (given: WeightContext) =>
    executionOf(given, genesis, 5, contributions).inputs.map(({ weight }) => weight);
  assert.deepEqual(weightsIn(context), [1, 0.5, 1]);
  const { authors: _, ...plain } = context;
  assert.deepEqual(weightsIn({ ...plain, run }), [1, 1, 1]);
});

test('executionOf lets a member with little text that is alone in a block move θ by no more than its voice', () => {
  const texts = [
    { peer: a, text: 2 ** 20 },
    { peer: b, text: 2 ** 16 },
  ];
  const context = passedBy([2 ** 20, 2 ** 20], texts);
  const stepOf = (lately: readonly PeerId[], author: PeerId, text: number): number =>
    executionOf({ ...context, lately: new Set(lately) }, genesis, 5, [withText(author, text)]).outerStep /
    outerStepAt(weighed, 4);
  assert.equal(stepOf([], b, 2 ** 16), 0.5, 'the other is not expected');
  assert.equal(stepOf([a], b, 2 ** 16), 0.5 / 1.5, 'the other is late');
  assert.equal(stepOf([b], a, 2 ** 20), 1 / 1.5);
});

test('executionOf gives a member that lies about its text no more weight than an honest one has', async () => {
  const power = fc.integer({ min: 0, max: 52 }).map((exponent) => 2 ** exponent);
  const certified = fc.array(fc.integer({ min: 0, max: 2 ** 40 }), { minLength: 3, maxLength: 3 });
  await fc.assert(
    fc.property(power, power, power, certified, (lie, ofB, ofC, tokens) => {
      const contributions = [withText(a, lie), withText(b, ofB), withText(c, ofC)];
      const { inputs } = executionOf(passedBy(tokens), genesis, 5, contributions);
      const [ofLiar, ...ofOthers] = inputs.map(({ weight }) => weight) as [number, ...number[]];
      assert.ok(ofLiar > 0 && ofLiar <= Math.max(...ofOthers));
    }),
  );
});

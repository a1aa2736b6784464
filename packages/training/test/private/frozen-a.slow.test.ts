import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dot, tensorView } from '@murmuration/base';
import { encoderOf, inputsOfSamples } from '@murmuration/datasets';
import { adaptersOf } from '@murmuration/graph';
import { mlpNames } from '@murmuration/models';
import { generalQuiz } from '@murmuration/recipe/ingredients';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { createPackedLoss } from '../../src/graph/packed-program.ts';
import { sequencesIn } from '../../src/graph/passes.ts';
import { movedRangesOf, withFrozenA } from '../../src/graph/recipe-facts.ts';
import { ActivationCache } from '../../src/private/activation-cache.ts';
import { createPrivateLearner } from '../../src/private/private-learner.ts';
import { createSequenceGradients } from '../../src/private/sequence-gradients.ts';
import { whitenedAdapters } from '../../src/private/whitened-adapters.ts';
import { architectures, differenceOf, ignored, openModel, widened } from '../graph/open-model.ts';

const context = 40;
const system = [5, 9, 2, 7, 11, 3];

/** A letter is a token, and a system prompt comes first. */
const tokenizer = {
  isText: () => true,
  decode: () => '',
  applyChatTemplate: (turns) => [
    { tokens: Uint32Array.from(system), isLearned: false },
    ...turns.map(({ role, content }) => ({
      tokens: Uint32Array.from(content.slice(0, 12), (letter) => letter.codePointAt(0) % 40),
      isLearned: role === 'assistant',
    })),
  ],
};
const rows = inputsOfSamples(generalQuiz(encoderOf({ tokenizer, context })).slice(0, 3), ignored, context);
const samples = sequencesIn(rows, ignored).map((sequence, unit) => ({ ...sequence, unit }));

function open(name: string, frozenBits = 32) {
  const checkpoint = frozenBits === 8 ? widened(name) : readFixture(name).checkpoint;
  const targets = mlpNames(checkpoint).map((names) => names.at(-1));
  const trains = { kind: 'lora', rank: 4, targets };
  const model = openModel(checkpoint, { trains, frozenBits }, { batch: 1, context });
  const runModel = { ...model.runModel, model: withFrozenA(model.runModel.model) };
  return { ...model, runModel, tokenizer, context };
}

async function gradientsOf(model, plannedUnits = 10) {
  const gradient = new Float32Array(model.parameters.length);
  const trained = movedRangesOf(model.runModel);
  const init = { ...model, optimizer: { gradient }, trained, unitNorm: Infinity, plannedUnits };
  const gradients = await createSequenceGradients(init);
  gradients.parameters.set(model.parameters);
  await gradients.prepare();
  return { ...gradients, gradient };
}

const slotsOf = ({ runModel }, side: 'a' | 'b') =>
  adaptersOf(runModel.model).map((adapter) =>
    runModel.layout.slots.find(({ name }) => name === adapter[side]),
  );

for (const name of architectures)
  test(`${name}: a pass after the prefix has the whole sample's loss, and its gradient by B`, async () => {
    const model = open(name);
    const { sum, gradient, parameters } = await gradientsOf(model);
    const [sample] = samples;
    const loss = await sum([sample]);
    const whole = Object.fromEntries(
      ['tokens', 'targets'].map((key) => [key, { ...rows[key], shape: [1, context] }]),
    );
    const [expected] = await (await createPackedLoss(model)).run(model.parameters, whole);
    assert.ok(Math.abs(loss - expected) < 1e-4, `${loss}, expected ${expected}`);
    assert.ok(slotsOf(model, 'a').every((slot) => !tensorView(gradient, slot).some(Boolean)));

    // Without `prepare`, the prefix stays as it was.
    const [direction, step] = [gradient.slice(), 0.02 / Math.sqrt(dot(gradient, gradient))];
    const losses = [];
    for (const sign of [1, -1]) {
      parameters.set(model.parameters.map((value, at) => value + sign * step * direction[at]));
      losses.push(await sum([sample]));
    }
    const ratio = (losses[0] - losses[1]) / (2 * step * dot(direction, direction));
    assert.ok(Math.abs(ratio - 1) < 0.02, `${ratio}`);
  });

test('a cached sample has the same gradient, and costs less; so does one with the prefix', async () => {
  const { sum, gradient, rowsOf } = await gradientsOf(open('llama', 8));
  const [sample] = samples;
  const [first, other] = [rowsOf(sample), { ...sample, tokens: sample.tokens.with(0, 1n) }];
  assert.ok(first < rowsOf(other) && rowsOf(other) <= 1);
  await sum(samples);
  const cold = gradient.slice();
  assert.ok(rowsOf(sample) < first);
  await sum(samples);
  assert.deepEqual(gradient, cold);

  // The unit's next sample has no prefix.
  await sum([other]);
  const fresh = await gradientsOf(open('llama', 8));
  await fresh.sum([other]);
  assert.deepEqual(gradient, fresh.gradient);
  assert.equal(rowsOf(sample), first);
});

test('one more unit changes the sum by exactly its own gradient, with int8 products and a warm cache', async () => {
  const { sum, gradient } = await gradientsOf(open('llama', 8));
  const sums = [];
  for (const lot of [samples.slice(1), samples, samples.slice(0, 1)])
    sums.push(await sum(lot).then(() => gradient.slice()));
  const [without, all, alone] = sums;
  assert.ok(alone.some(Boolean));
  assert.ok(
    differenceOf(
      all.map((value, at) => value - without[at]),
      alone,
    ) < 1e-5,
  );
});

test('a gradient that gets no noise is dropped, also if a trainer has computed it', async () => {
  const sum = Float32Array.of(1, 2, 3, 4, 5);
  const learner = createPrivateLearner({
    program: { parameters: new Float32Array(5), run: async () => 0 },
    optimizer: { sum, parameters: [], collect: () => undefined },
    lots: { weights: [1], isStepWhole: true },
    trained: [
      { start: 1, end: 2 },
      { start: 3, end: 4 },
    ],
    ...{ unitNorm: 1, clipNorm: 1, noise: 0, lotSize: 1 },
  });
  await learner.collect(0);
  assert.deepEqual([...sum], [0, 2, 0, 4, 0]);
});

test('whether a unit is cached depends on no other unit, and the cache is bounded', async () => {
  const compute = async ({ tokens }) => new Float32Array(tokens.length);
  const sampleOf = (unit: number, length: number) => ({ unit, tokens: new BigInt64Array(length) });
  const cache = new ActivationCache({ name: 'stream', width: 1, compute, bytesMax: 800, plannedUnits: 10 });
  const all = Array.from({ length: 40 }, (_, unit) => sampleOf(unit, unit < 20 ? 1 + unit : 10));
  for (const sample of all) await cache.activationsOf(sample, sample);
  const cached = all.filter((sample) => cache.has(sample));
  assert.deepEqual(cached.slice(0, 11), [...all.slice(0, 10), all[20]]);
  assert.ok(cached.reduce((sum, { tokens }) => sum + 4 * tokens.length, 0) <= 800);
});

test('whitened adapters make noise do the same harm in each layer', async () => {
  const model = open('llama');
  const shares = [];
  const first = await whitenedAdapters({ ...model, seed: 'seed', onProgress: (share) => shares.push(share) });
  assert.equal(shares.at(-1), 1);
  assert.ok(slotsOf(model, 'b').every((slot) => !tensorView(first, slot).some(Boolean)));
  const { sum, gradient } = await gradientsOf({ ...model, parameters: first });
  const traces = slotsOf(model, 'b').map(() => 0);
  const heldOut = inputsOfSamples(generalQuiz(encoderOf({ tokenizer, context })), ignored, context);
  for (const [unit, sequence] of sequencesIn(heldOut, ignored).entries()) {
    await sum([{ ...sequence, unit }]);
    for (const [at, slot] of slotsOf(model, 'b').entries())
      traces[at] += dot(tensorView(gradient, slot), tensorView(gradient, slot));
  }
  assert.ok(Math.max(...traces) < 2 * Math.min(...traces), `${traces}`);
});

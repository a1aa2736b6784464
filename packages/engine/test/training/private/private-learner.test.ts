import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { fillerTarget, type Inputs, sizeInputs, type UnitData } from '@murmuration/datasets';
import { createHead, errorFeedbackOf } from '@murmuration/parameters';
import type { Learner } from '@murmuration/training';
import {
  createLots,
  createOptimizer,
  createPrivateLearner,
  createSingleUnitProgram,
  createUnitsProgram,
  freshCounters,
  type Optimizer,
  openFrozenWeights,
  parameterRanges,
  readRunModel,
  secretRandomness,
  withCountableTargets,
} from '@murmuration/training';
import { createSetting, genesis } from '../../../../../test/run-setting.ts';
import { describeEngine } from '../../../src/child/engine-checkpoint.ts';

/** Beyond 128 tokens attention goes by blocks. */
const longContext = 160;

const marks = BigUint64Array.from({ length: 11 }, (_, unit) => BigInt(unit));
/** Texts of different lengths, each always the same. */
const unitsOf = (context: number): UnitData => ({
  count: 11,
  marks,
  contents: marks,
  fill(unit: number, { tokens, targets }: Inputs, place: number) {
    const random = createRandom(`${unit}`);
    for (let i = 0; i < context; i++) {
      const isText = i < (context / 11) * (unit + 1);
      const at = place * context + i;
      const token = (): bigint => BigInt(Math.floor(256 * random.unit()));
      (tokens?.data as BigInt64Array)[at] = isText ? token() : 0n;
      (targets?.data as BigInt64Array)[at] = isText ? token() : BigInt(fillerTarget);
    }
  },
});

/** The sum of one step on all units without scaling, and what a step of the learner does. `between` its micro-batches. */
async function stepOf(
  batch: number,
  {
    noise = 0,
    unitNorm = 0.25,
    context = 32,
    between = (_optimizer: Optimizer, _learner: Learner): unknown => undefined,
  } = {},
) {
  const { graph, run } = createSetting({ model: { context } });
  const runModel = withCountableTargets(readRunModel(graph, run));
  const { trained } = parameterRanges(runModel.declarations, runModel.layout);
  const units = unitsOf(context);
  const inner = { ...run.inner, accumulate: 2 };
  const optimizer = createOptimizer({ ...runModel, inner, threads: 1 });
  const random = createRandom('parameters');
  for (let i = 0; i < optimizer.parameters.length; i++) optimizer.parameters[i] = (random.unit() - 0.5) / 4;
  const lots = createLots(units, { rate: 1, batch });
  const init = {
    inner,
    runModel,
    optimizer,
    frozen: openFrozenWeights(runModel.model),
    threads: 1,
    sizes: sizeInputs(runModel.inputs, batch, { tokens: [context], targets: [context] }),
    noiseSeed: 'noise',
    checkpointActivations: false,
    unitNorm,
    weights: lots.weights,
    maskSeeds: lots.maskSeeds,
    trained,
  };
  const program = batch > 1 ? await createUnitsProgram(init) : await createSingleUnitProgram(init);
  assert.ok(program, 'a transformer trains on many units at once');
  const learner = createPrivateLearner({
    program,
    optimizer,
    lots,
    trained,
    unitNorm,
    clipNorm: 0.5,
    noise,
    lotSize: units.count,
  });
  await lots.fill(learner.inputs);
  await learner.collect(0);
  between(optimizer, learner);
  while (!lots.isStepWhole || optimizer.collected === 0) {
    await lots.fill(learner.inputs);
    await learner.collect(0);
  }
  const mean = (optimizer.sum as Float32Array).map((value) => value / optimizer.collected);
  return { mean, norm: await learner.gradientNorm() };
}

const distance = (left: Float32Array, right: Float32Array): number =>
  Math.sqrt(left.reduce((sum, value, index) => sum + (value - (right[index] as number)) ** 2, 0));

test('many units at once give the gradient that one at a time gives, whatever the batch', async () => {
  const alone = await stepOf(1);
  assert.ok(alone.norm > 0.01 && alone.norm <= 0.5, `${alone.norm}`);
  for (const batch of [4, 8, 16]) {
    const together = await stepOf(batch);
    const error = distance(alone.mean, together.mean) / alone.norm;
    assert.ok(error < 1e-5, `${error} with batches of ${batch}`);
  }
});

test('that holds for long windows, too', async () => {
  const [alone, together] = [
    await stepOf(1, { context: longContext }),
    await stepOf(4, { context: longContext }),
  ];
  assert.ok(distance(alone.mean, together.mean) / alone.norm < 1e-5);
});

test('noise has the deviation that the budget asks for', async () => {
  const [plain, noisy] = [await stepOf(8), await stepOf(8, { noise: 2 })];
  const expected = (2 * 0.5 * Math.sqrt(plain.mean.length)) / unitsOf(0).count;
  const found = distance(plain.mean, noisy.mean);
  assert.ok(Math.abs(found / expected - 1) < 0.03, `${found} instead of ${expected}`);
});

test('a block that is applied within a lot changes none of its gradients', async () => {
  const moved = await stepOf(4, { between: ({ parameters }) => parameters.reverse() });
  assert.deepEqual(moved.mean, (await stepOf(4)).mean);
});

test('a step that is given up leaves no rest of its lot for the next', async () => {
  const again = await stepOf(4, { between: (_, learner) => learner.discard() });
  assert.deepEqual(again.mean, (await stepOf(4)).mean);
});

test('a checkpoint within a lot has no sum without noise', async () => {
  const isKept = (optimizer: Optimizer, terms: string): boolean => {
    const { parameters, sum } = optimizer;
    const head = createHead(
      parameters.slice(),
      parameters.slice(),
      genesis,
      errorFeedbackOf(createSetting().run),
    );
    const counters = { ...freshCounters(), terms };
    return describeEngine({ head, optimizer, counters, moments: undefined }, 0).arrays.includes(
      sum as Float32Array,
    );
  };
  await stepOf(4, {
    between: (optimizer) =>
      assert.deepEqual([isKept(optimizer, ''), isKept(optimizer, 'epsilon=8')], [true, false]),
  });
});

test('lots of any usual size take the same number of micro-batches', async () => {
  const units = { ...unitsOf(0), count: 1_000, marks: new BigUint64Array(1_000), fill: () => undefined };
  for (const size of [0, 1, 16, 27]) {
    const randomness = { ...secretRandomness, drawLot: () => [...Array(size).keys()] };
    const lots = createLots(units, { rate: 0.016, lotSize: 16, batch: 4, randomness });
    const counts = [];
    do {
      await lots.fill({});
      counts.push(lots.weights.reduce((sum, weight) => sum + weight));
    } while (!lots.isStepWhole);
    assert.deepEqual([counts.length, counts.reduce((sum, count) => sum + count)], [7, size]);
  }
});

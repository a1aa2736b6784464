import assert from 'node:assert/strict';
import { createRandom } from '@murmuration/base';
import { fillerTarget, type Inputs, sizeInputs, type UnitData } from '@murmuration/datasets';
import type { Learner } from '@murmuration/training';
import { createOptimizer, type Optimizer, openFrozenWeights, readRunModel } from '@murmuration/training';
import { createSetting } from '../../../../test/run-setting.ts';
import { parameterRanges } from '../../src/optimizers/ranges.ts';
import { withCountableTargets } from '../../src/private/countable-targets.ts';
import { createLots } from '../../src/private/lots.ts';
import { createPrivateLearner } from '../../src/private/private-learner.ts';
import { createSingleUnitProgram, createUnitsProgram } from '../../src/private/unit-program.ts';

/** Beyond 128 tokens attention goes by blocks. */
export const longContext = 160;

export const marks = BigUint64Array.from({ length: 11 }, (_, unit) => BigInt(unit));
/** Texts of different lengths, each always the same. */
export const unitsOf = (context: number): UnitData => ({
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
export async function stepOf(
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

export const distance = (left: Float32Array, right: Float32Array): number =>
  Math.sqrt(left.reduce((sum, value, index) => sum + (value - (right[index] as number)) ** 2, 0));

/** Makes the learner of private steps, on the processor. */
import { unitNormShare } from '../../defaults.ts';
import { parameterRanges } from '../../optimizers/ranges.ts';
import { sizeInputs } from '../../samples/samples.ts';
import type { LearnerInit, PlacedLearner } from '../create-learner.ts';
import { withFrozenStatistics } from './frozen-statistics.ts';
import { createLots, type Lots } from './lots.ts';
import { createPrivateLearner } from './private-learner.ts';
import type { Protection } from './protection.ts';
import { createSingleUnitProgram, createUnitsProgram } from './unit-program.ts';

/** A learner, and where its samples come from. */
export interface LearnerWithLots extends PlacedLearner {
  readonly lots: Lots;
}

/** All units of a micro-batch at once where the graph allows that, or one at a time. Throws as `createLearner`. */
export async function createLearnerByUnits(
  init: Omit<LearnerInit, 'sizes'> & {
    readonly protection: Protection;
    readonly batch: number;
    readonly sampleShapes: Readonly<Record<string, readonly number[]>>;
  },
): Promise<LearnerWithLots> {
  const { protection, batch, sampleShapes, optimizer, inner, device } = init;
  const runModel = withFrozenStatistics(init.runModel);
  const { units, rate, lotSize, budget, randomness } = protection;
  const { trained } = parameterRanges(runModel.declarations, runModel.layout);
  const { clipNorm } = inner;
  const unitNorm = unitNormShare * clipNorm;
  const partsFor = (size: number) => {
    const lots = createLots(units, { rate, batch: size, lotSize, leftOut: budget.leftOut, randomness });
    const sizes = sizeInputs(runModel.inputs, size, sampleShapes);
    const { weights, maskSeeds } = lots;
    return { lots, init: { ...init, runModel, sizes, unitNorm, weights, maskSeeds, trained } };
  };
  const many = partsFor(batch);
  const program = await createUnitsProgram(many.init);
  const { lots, program: made } = program ? { lots: many.lots, program } : await oneByOne();
  async function oneByOne() {
    const single = partsFor(1);
    return { lots: single.lots, program: await createSingleUnitProgram(single.init) };
  }
  const { noise } = budget;
  const learner = createPrivateLearner({
    program: made,
    optimizer,
    lots,
    trained,
    unitNorm,
    clipNorm,
    noise,
    lotSize,
    randomness,
  });
  const reason = 'steps with noise run on the processor';
  return { learner, lots, device: device.name === 'cpu' ? device : { ...device, name: 'cpu', reason } };
}

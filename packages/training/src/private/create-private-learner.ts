/** Makes the learner of private steps: on the processor, or with the gradients of a trainer. */

import { sizeInputs } from '@murmuration/datasets';
import { classesOf } from '@murmuration/graph';
import type { Tokenizer } from '@murmuration/tokenizer';
import { unitNormShare } from '../defaults.ts';
import { movedRangesOf } from '../graph/recipe-facts.ts';
import type { LearnerInit, PlacedLearner } from '../steps/create-learner.ts';
import { LotPadding, timingNoiseFactor } from './lot-padding.ts';
import { createLots, type Lots, paddedSize } from './lots.ts';
import { PacedLots } from './paced-lots.ts';
import { createPrivateLearner } from './private-learner.ts';
import { classFactorsOf, privateModelOf } from './private-model.ts';
import type { Protection } from './protection.ts';
import { createSequenceGradients } from './sequence-gradients.ts';
import { createSingleUnitProgram, createUnitsProgram, type RemoteUnits } from './unit-program.ts';

/** A learner, and where its samples come from. */
export interface LearnerWithLots extends PlacedLearner {
  readonly lots: Lots;
}

/** One unit a pass for packed models and where a graph needs that, else a whole micro-batch. Throws as `createLearner`. */
export async function createLearnerByUnits(
  init: Omit<LearnerInit, 'sizes'> & {
    readonly protection: Protection;
    readonly trainer?: RemoteUnits | undefined;
    readonly tokenizer?: Tokenizer;
    readonly batch: number;
    readonly sampleShapes: Readonly<Record<string, readonly number[]>>;
  },
): Promise<LearnerWithLots> {
  const { protection, batch, sampleShapes, optimizer, inner, device, trainer, packed } = init;
  const runModel = privateModelOf(init.runModel);
  const classFactors = classFactorsOf(init.runModel);
  const { units, rate, lotSize, budget, randomness } = protection;
  const trained = movedRangesOf(runModel);
  const { clipNorm } = inner;
  const unitNorm = unitNormShare * clipNorm;
  const ignored =
    sampleShapes.tokens && sampleShapes.targets?.length ? classesOf(runModel.model)?.ignore : undefined;
  const lotsOf = (size: number): Lots =>
    createLots(units, {
      rate,
      batch: size,
      lotSize,
      ignored,
      leftOut: budget.leftOut,
      classFactors,
      randomness,
    });
  const partsFor = (size: number) => {
    const lots = lotsOf(size);
    const sizes = sizeInputs(runModel.inputs, size, sampleShapes);
    const { weights, maskSeeds } = lots;
    return { lots, init: { ...init, runModel, sizes, unitNorm, weights, maskSeeds, trained } };
  };
  function byTrainer(trainer: RemoteUnits) {
    const lots = lotsOf(trainer.batchFor(paddedSize(lotSize, rate)));
    const { weights, maskSeeds } = lots;
    return {
      lots,
      program: trainer.createProgram({ optimizer, unitNorm, weights, maskSeeds, trained }),
    };
  }
  async function byEngine() {
    if (packed) {
      const single = partsFor(1);
      const gradients = await createSequenceGradients({
        ...single.init,
        packed,
        plannedUnits: protection.plannedUnits,
      });
      const rowsMax = paddedSize(lotSize, rate);
      const padding = new LotPadding({ noise: budget.noise, rate, rowsMax }, randomness?.noisyRows);
      const paced = new PacedLots({ lots: single.lots, gradients, padding });
      return { lots: paced, program: paced };
    }
    const many = partsFor(batch);
    const program = await createUnitsProgram(many.init);
    if (program) return { lots: many.lots, program };
    const single = partsFor(1);
    return { lots: single.lots, program: await createSingleUnitProgram(single.init) };
  }
  const { lots, program } = trainer ? byTrainer(trainer) : await byEngine();
  const noise = budget.noise * (lots instanceof PacedLots ? timingNoiseFactor : 1);
  const learner = createPrivateLearner({
    program,
    optimizer,
    lots,
    trained,
    unitNorm,
    clipNorm,
    noise,
    lotSize: protection.divisor,
    randomness,
  });
  return { learner, lots, device };
}

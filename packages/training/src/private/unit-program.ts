/**
 * The gradients of units, each scaled down to a norm and then added up. In one pass where the graph allows that; else one
 * unit at a time, which works for every graph.
 */
import { EngineError } from '@murmuration/base';
import type { CoordinateRange } from '@murmuration/delta';
import { createTrainingProgram, type TrainingProgram } from '../graph/program.ts';
import { clipFactor } from '../optimizers/clip-factor.ts';
import type { LearnerInit } from '../steps/create-learner.ts';

/** Leaves the sum of a micro-batch in the optimizer's gradient. */
export interface UnitProgram extends TrainingProgram {
  /** At which gradients are taken: a vector of its own, written before each lot. */
  readonly parameters: Float32Array;
  /** Gives up a `run` that waits for another process. */
  discard?(): void;
}

export interface UnitProgramInit extends Omit<LearnerInit, 'device'> {
  readonly unitNorm: number;
  /** What of each place counts: written before each run. */
  readonly weights: Float32Array;
  /** What the dropout masks of each place follow from: likewise. */
  readonly maskSeeds: readonly string[];
}

/** Another process that computes the sums, such as a trainer. */
export interface RemoteUnits {
  /** Units of a micro-batch, for lots of so many places. */
  batchFor(places: number): number;
  createProgram(init: RemoteProgramInit): UnitProgram;
}

export type RemoteProgramInit = Pick<UnitProgramInit, 'optimizer' | 'unitNorm' | 'weights' | 'maskSeeds'> & {
  readonly trained: readonly CoordinateRange[];
};

/** For micro-batches of one unit. */
export async function createSingleUnitProgram(
  init: UnitProgramInit & { readonly trained: readonly CoordinateRange[] },
): Promise<UnitProgram> {
  const { optimizer, unitNorm, weights, trained } = init;
  const { gradient } = optimizer;
  const parameters = new Float32Array(gradient.length);
  const program = await createTrainingProgram({ ...init, parameters, gradient, provider: 'cpu' });
  return {
    inputs: program.inputs,
    parameters,
    async run(counter) {
      const loss = await program.run(counter);
      clip(gradient, trained, unitNorm, weights[0] as number);
      return loss;
    },
  };
}

function clip(
  gradient: Float32Array,
  trained: readonly CoordinateRange[],
  unitNorm: number,
  weight: number,
): void {
  const scale = weight * clipFactor(gradient, trained, unitNorm);
  for (const { start, end } of trained)
    if (scale === 0) gradient.fill(0, start, end);
    else if (scale !== 1) for (let i = start; i < end; i++) gradient[i] = scale * (gradient[i] as number);
}

/** For micro-batches of any size. `undefined` where the graph needs one unit at a time. */
export async function createUnitsProgram(init: UnitProgramInit): Promise<UnitProgram | undefined> {
  const { optimizer, unitNorm, weights } = init;
  const { gradient } = optimizer;
  const parameters = new Float32Array(gradient.length);
  try {
    const program = await createTrainingProgram({
      ...init,
      byUnit: { clipNorm: unitNorm, weights },
      parameters,
      gradient,
      provider: 'cpu',
    });
    return { ...program, parameters };
  } catch (error) {
    const facts =
      error instanceof EngineError ? (error.facts.facts as { code?: string } | undefined) : undefined;
    if (facts?.code === 'not-by-unit') return undefined;
    throw error;
  }
}

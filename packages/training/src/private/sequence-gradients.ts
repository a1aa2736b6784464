/** Clipped gradients of a packed model, one sequence a pass, and what such a pass costs. */
import type { Inputs } from '@murmuration/datasets';
import type { CoordinateRange } from '@murmuration/parameters';
import { cost, pacing } from '../defaults.ts';
import type { PackedModel } from '../graph/packed-model.ts';
import { loadPackedTraining } from '../graph/packed-program.ts';
import { passesOf, type Sequence } from '../graph/passes.ts';
import { clipFactor } from '../optimizers/clip-factor.ts';
import { integerBytesOf } from '../steps/create-learner.ts';
import type { UnitProgramInit } from './unit-program.ts';

export interface SequenceGradients {
  /** For one row. */
  readonly inputs: Inputs;
  readonly ignored: number;
  /** At which gradients are taken. */
  readonly parameters: Float32Array;
  /** Contains no data. */
  readonly reference: Sequence;
  /** The estimated time of its pass, as a share of a full row's. At most 1. */
  rowsOf(sequence: Sequence): number;
  /** Leaves the sum of the clipped gradients in the optimizer's gradient, and resolves to the mean loss. */
  sum(units: readonly Sequence[]): Promise<number>;
}

interface SequenceGradientsInit extends UnitProgramInit {
  readonly packed: PackedModel;
  readonly trained: readonly CoordinateRange[];
}

function passSecondsOf(
  { runModel: { layout, frozen }, packed: { vocabulary } }: SequenceGradientsInit,
  hasIntegers: boolean,
): (tokens: number, targets: number) => number {
  const sizeOf = (shape: readonly number[]): number => shape.reduce((product, size) => product * size, 1);
  const shapes = [...layout.slots, ...frozen.slots].map(({ shape }) => shape);
  const head = Math.max(vocabulary, ...shapes.filter((shape) => shape.includes(vocabulary)).map(sizeOf));
  const body = shapes.reduce((sum, shape) => sum + (shape.includes(vocabulary) ? 0 : sizeOf(shape)), 0);
  return (tokens, targets) =>
    (cost.passTokens + tokens) * body * (hasIntegers ? cost.integerSeconds : cost.floatSeconds) +
    tokens ** 2 * ((body * vocabulary) / head) * cost.attentionSeconds +
    targets * head * cost.floatSeconds;
}

function referenceOf(context: number): Sequence {
  const tokens = new BigInt64Array(Math.min(context, pacing.referenceTokens)).fill(1n);
  return { row: 0, tokens, targets: tokens, counted: tokens.length };
}

/** `sizes` are those of one row. Throws `EngineError` `bad-graph`, `too-much-memory`. */
export async function createSequenceGradients(init: SequenceGradientsInit): Promise<SequenceGradients> {
  const { optimizer, packed, trained, unitNorm } = init;
  const { gradient } = optimizer;
  const [parameters, own] = [new Float32Array(gradient.length), new Float32Array(gradient.length)];
  const { runPacked, inputs, integers, context } = await loadPackedTraining({
    ...init,
    parameters,
    gradient,
    integerBytesMax: integerBytesOf(init),
  });
  const secondsOf = passSecondsOf(init, integers.bytes > 0);
  return {
    inputs,
    parameters,
    ignored: packed.ignored,
    reference: referenceOf(context),
    rowsOf: ({ tokens, counted }) => secondsOf(tokens.length, counted) / secondsOf(context, context),
    async sum(units) {
      let lossSum = 0;
      gradient.fill(0);
      for (const unit of units) {
        for (const pass of passesOf([unit], packed.ignored, context))
          lossSum += await runPacked(pass.inputs, own);
        addScaled(gradient, own, clipFactor(own, trained, unitNorm), trained);
      }
      return lossSum / Math.max(1, units.length);
    },
  };
}

function addScaled(
  sum: Float32Array,
  part: Float32Array,
  factor: number,
  ranges: readonly CoordinateRange[],
): void {
  if (factor === 0) return;
  for (const { start, end } of ranges)
    for (let i = start; i < end; i++) sum[i] = (sum[i] as number) + factor * (part[i] as number);
}

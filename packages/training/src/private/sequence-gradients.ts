/** Clipped gradients of a packed model, one sequence a pass, and what such a pass costs. */
import type { Inputs } from '@murmuration/datasets';
import type { CoordinateRange } from '@murmuration/delta';
import { countOf, type Model } from '@murmuration/graph';
import { machineMemory } from '@murmuration/system';
import type { Tokenizer } from '@murmuration/tokenizer';
import { activationCache, cost, pacing } from '../defaults.ts';
import { cutOf, loadLowerLayers } from '../graph/lower-layers.ts';
import type { PackedModel } from '../graph/packed-model.ts';
import { loadPackedTraining } from '../graph/packed-program.ts';
import { type Pass, passesOf } from '../graph/passes.ts';
import type { ProgramInit } from '../graph/program.ts';
import type { RunModel } from '../graph/run-model.ts';
import type { TrainingGraphInit } from '../graph/training-graph.ts';
import { clipFactor } from '../optimizers/clip-factor.ts';
import type { Optimizer } from '../optimizers/optimizer.ts';
import { addInRanges } from '../optimizers/ranges.ts';
import { integerBytesOf } from '../steps/create-learner.ts';
import { ActivationCache, type UnitSample } from './activation-cache.ts';
import { loadPublicPrefix } from './public-prefix.ts';

export interface SequenceGradients {
  /** For one row. */
  readonly inputs: Inputs;
  readonly ignored: number;
  /** At which gradients are taken. */
  readonly parameters: Float32Array;
  /** Contains no data. */
  readonly reference: UnitSample;
  /** Must follow each change of the parameters. */
  prepare(): Promise<void>;
  /** The estimated time of its pass, as a share of a full row's. At most 1. */
  rowsOf(sample: UnitSample): number;
  /** Leaves the sum of the clipped gradients in the optimizer's gradient, and resolves to the mean loss. */
  sum(samples: readonly UnitSample[]): Promise<number>;
}

interface SequenceGradientsInit extends ProgramInit, TrainingGraphInit {
  readonly optimizer: Pick<Optimizer, 'gradient'>;
  readonly unitNorm: number;
  readonly packed: PackedModel;
  readonly trained: readonly CoordinateRange[];
  readonly tokenizer?: Tokenizer;
  readonly plannedUnits: number;
}

/** `lower`: the frozen layers, which take a forward pass only, and none if they are cached. */
function passSecondsOf(
  { runModel: { layout, frozen }, packed: { vocabulary } }: SequenceGradientsInit,
  hasIntegers: boolean,
  lower: Model | undefined,
): (tokens: number, targets: number, isCached: boolean) => number {
  const slots = [...layout.slots, ...frozen.slots];
  const sizesOf = (some: typeof slots): number[] => some.map(({ shape }) => countOf(shape));
  const head = Math.max(vocabulary, ...sizesOf(slots.filter(({ shape }) => shape.includes(vocabulary))));
  const layers = slots.filter(({ shape }) => !shape.includes(vocabulary));
  const read = new Set(lower?.graph.nodes.flatMap(({ inputs }) => inputs));
  const [all = 0, below = 0] = [layers, layers.filter(({ name }) => read.has(name))].map((some) =>
    sizesOf(some).reduce((sum, size) => sum + size, 0),
  );
  return (tokens, targets, isCached) => {
    const body = all - (isCached ? below : below / 2);
    return (
      (cost.passTokens + tokens) * body * (hasIntegers ? cost.integerSeconds : cost.floatSeconds) +
      tokens ** 2 * ((body * vocabulary) / head) * cost.attentionSeconds +
      targets * head * cost.floatSeconds
    );
  };
}

function referenceOf(context: number): UnitSample {
  const tokens = new BigInt64Array(Math.min(context, pacing.referenceTokens)).fill(1n);
  return { unit: -1, row: 0, tokens, targets: tokens, counted: tokens.length };
}

/** The others get no gradient. */
function withOnly(runModel: RunModel, trained: readonly CoordinateRange[]): RunModel {
  const isTrained = (offset = -1): boolean =>
    trained.some(({ start, end }) => start <= offset && offset < end);
  const declarations = runModel.declarations.filter((_, at) => isTrained(runModel.layout.slots[at]?.offset));
  return { ...runModel, declarations };
}

/** `sizes` are those of one row. Throws `EngineError` `bad-graph`, `too-much-memory`. */
export async function createSequenceGradients(given: SequenceGradientsInit): Promise<SequenceGradients> {
  const { runModel, optimizer, trained, unitNorm, plannedUnits } = given;
  const { gradient } = optimizer;
  const [parameters, own] = [new Float32Array(gradient.length), new Float32Array(gradient.length)];
  const init = { ...given, parameters, gradient, integerBytesMax: integerBytesOf(given) };
  const prefix = await loadPublicPrefix(init);
  const { packed } = prefix ?? init;
  const cut = packed.activationsOf ? undefined : cutOf(packed.model, runModel);
  const { runPacked, inputs, integers, context } = await loadPackedTraining({
    ...init,
    runModel: withOnly(runModel, trained),
    packed: { ...packed, model: cut?.upper ?? packed.model },
  });
  const bytesMax = Math.min(activationCache.bytesMax, activationCache.share * machineMemory().bytes);
  const cache =
    cut &&
    new ActivationCache({
      ...cut,
      compute: await loadLowerLayers(cut, init, integers),
      bytesMax,
      plannedUnits,
    });
  const secondsOf = passSecondsOf(init, integers.bytes > 0, cut?.lower);
  return {
    inputs,
    parameters,
    ignored: packed.ignored,
    reference: referenceOf(context),
    prepare: async () => prefix?.refresh(),
    rowsOf: (sample) =>
      secondsOf(
        sample.tokens.length - (prefix?.lengthIn(sample) ?? 0),
        sample.counted,
        cache?.has(sample) === true,
      ) / secondsOf(context, context, false),
    async sum(samples) {
      let lossSum = 0;
      gradient.fill(0);
      for (const sample of samples) {
        const pass =
          prefix?.passOf(sample) ?? (passesOf([sample], packed.ignored, context).next().value as Pass).inputs;
        lossSum += await runPacked({ ...pass, ...(await cache?.activationsOf(sample, pass)) }, own);
        addInRanges(gradient, own, clipFactor(own, trained, unitNorm), trained);
      }
      return lossSum / Math.max(1, samples.length);
    },
  };
}

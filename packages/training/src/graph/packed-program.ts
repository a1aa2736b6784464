/** Programs that take padded rows like the others, and compute them as packed passes (passes.ts). */

import { createInput, type Inputs, sizeInputs } from '@murmuration/datasets';
import { fixDimensions, type Model } from '@murmuration/graph';
import type { Tensor } from 'onnxruntime-node';
import { fullRowShare, passTokensMax } from '../defaults.ts';
import { createTensor } from '../runtime/load-runtime.ts';
import { createProviderSession } from '../runtime/provider-session.ts';
import { createInPlaceSession } from '../runtime/session.ts';
import { createIntegerWeights, type IntegerWeights } from './integer-weights.ts';
import type { PackedModel } from './packed-model.ts';
import { countedIn, paddedRow, passesOf, type Sequence, sequencesIn } from './passes.ts';
import {
  type ForwardProgram,
  forProcessor,
  gradientTensors,
  type ProgramInit,
  type TrainingProgram,
  viewTensors,
} from './program.ts';
import {
  createTrainingGraph,
  differentiateModel,
  refuseHuge,
  type TrainingGraphInit,
  tensorsOf,
  wantedBy,
} from './training-graph.ts';

interface PackedInit extends ProgramInit {
  readonly packed: PackedModel;
}

export interface PackedTrainingInit extends PackedInit, TrainingGraphInit {
  readonly parameters: Float32Array;
  readonly gradient: Float32Array;
  /** Memory for products in 8-bit integers. Where they need more, all products are in float32. */
  readonly integerBytesMax: number;
}

/** Writes the gradient of one pass into a vector, and resolves to its loss. */
export type RunPass = (
  inputs: Inputs,
  into: Float32Array,
  outputs?: Record<string, Tensor>,
) => Promise<number>;

export interface PassInit extends ProgramInit {
  readonly parameters: Float32Array;
}

/** A session for passes of any size. The function that it returns writes the graph's outputs into `fetches`. */
export async function loadPackedSession(
  given: Model,
  init: ProgramInit & { readonly packed?: PackedModel | undefined },
  integers?: IntegerWeights,
): Promise<(parameters: Float32Array, inputs: Inputs, fetches: Record<string, Tensor>) => Promise<void>> {
  const { runModel, frozen, threads, freesMemory = frozen.isLarge, provider = 'cpu' } = init;
  const { model: rewritten, feeds } = integers ? await integers.readBy(given) : { model: given, feeds: {} };
  const model = provider === 'cpu' ? frozen.readBy(rewritten) : rewritten;
  const session = await (provider === 'cpu'
    ? createInPlaceSession(model, threads, { disabledOptimizers: 'all', freesMemory })
    : createProviderSession(model, provider, init));
  const names = model.graph.inputs.map(({ name }) => name);
  return async (parameters, inputs, fetches) => {
    const all = {
      ...viewTensors(parameters, runModel.layout),
      ...(provider === 'cpu' && frozen.feeds),
      ...feeds,
      ...tensorsOf({ ...inputs, ...(await init.packed?.activationsOf?.(inputs)) }),
    };
    return session.run(wantedBy(names, all), fetches);
  };
}

export async function loadPass(training: Model, init: PassInit, integers?: IntegerWeights): Promise<RunPass> {
  const run = await loadPackedSession(training, init, integers);
  return async (inputs, into, outputs) => {
    const loss = createTensor('float32', new Float32Array(1), []);
    await run(init.parameters, inputs, {
      ...gradientTensors(into, init.runModel.layout, training),
      loss,
      ...outputs,
    });
    return loss.data[0] as number;
  };
}

/** The run's own graph for one row, in which attention skips the blocks that the causal mask hides. */
async function rowModelOf(init: PackedTrainingInit, context: number): Promise<Model> {
  const sizes = sizeInputs(init.runModel.inputs, 1, { tokens: [context], targets: [context] });
  return createTrainingGraph(await forProcessor({ ...init, sizes }, init.frozen)).model;
}

/** Moves a mean towards one more part, which has this share of the new mean. */
export function mix(mean: Float32Array, part: Float32Array, share: number): void {
  for (let i = 0; i < mean.length; i++)
    mean[i] = (1 - share) * (mean[i] as number) + share * (part[i] as number);
}

interface PackedTraining {
  readonly runPacked: RunPass;
  readonly integers: IntegerWeights;
  /** For padded rows. */
  readonly inputs: Inputs;
  readonly context: number;
}

/** Throws `EngineError` `too-much-memory` unless the longest pass fits, beside a second gradient. */
export async function loadPackedTraining(init: PackedTrainingInit): Promise<PackedTraining> {
  const { packed, gradient, sizes, stepBytesMax } = init;
  const shape = sizes.shapes.tokens ?? [];
  const [batch = 1, context = 1] = shape;
  const { graph, ...header } = differentiateModel(packed.model, init);
  const others = packed.model.graph.outputs.filter(({ name }) => name !== 'loss');
  const training = { ...header, graph: { ...graph, outputs: [...graph.outputs, ...others] } };
  const integers = createIntegerWeights(init);
  const longest = Math.min(batch * context, Math.max(context, packed.tokensMax));
  refuseHuge(fixDimensions(training, { tokens: longest, predictions: longest, prefix: 1 }), {
    ...init,
    ...(stepBytesMax !== undefined && { stepBytesMax: stepBytesMax - integers.bytes - gradient.byteLength }),
  });
  const runPacked = await loadPass(training, init, integers);
  const inputs = { tokens: createInput('int64', shape), targets: createInput('int64', shape) };
  return { runPacked, integers, inputs, context };
}

/** As `createTrainingProgram`, without padding. */
export async function createPackedTraining(init: PackedTrainingInit): Promise<TrainingProgram> {
  const { packed, gradient, stepBytesMax } = init;
  const { runPacked, integers, inputs, context } = await loadPackedTraining(init);
  // The memory of a row's graph has not been checked against a limit.
  const isFull = ({ counted }: Sequence): boolean =>
    stepBytesMax === undefined && context > passTokensMax && counted >= fullRowShare * context;
  let runRow: RunPass | undefined;
  let part: Float32Array | undefined;
  return {
    inputs,
    async run(_, onPart) {
      const sequences = sequencesIn(inputs, packed.ignored);
      let lossSum = 0;
      let counted = 0;
      async function add(run: RunPass, pass: Inputs, targets: number): Promise<void> {
        if (counted > 0) part ??= new Float32Array(gradient.length);
        const into = counted > 0 && part ? part : gradient;
        const loss = await run(pass, into);
        lossSum += targets * loss;
        counted += targets;
        if (into !== gradient) mix(gradient, into, targets / counted);
        onPart?.(counted / countedIn(sequences));
      }
      for (const sequence of sequences.filter(isFull)) {
        runRow ??= await loadPass(await rowModelOf(init, context), init, integers);
        await add(runRow, paddedRow(sequence, packed.ignored, context), sequence.counted);
      }
      const others = sequences.filter((each) => !isFull(each));
      for (const pass of passesOf(others, packed.ignored, packed.tokensMax))
        await add(runPacked, pass.inputs, pass.counted);
      if (counted === 0) gradient.fill(0);
      return lossSum / Math.max(1, counted);
    },
  };
}

/** As `createForwardProgram` for the output `loss`. All products are in float32. */
export async function createPackedLoss(init: PackedInit): Promise<ForwardProgram> {
  const { packed } = init;
  const runPass = await loadPackedSession(packed.model, { ...init, provider: 'cpu' });
  return {
    async run(parameters, inputs) {
      const loss = createTensor('float32', new Float32Array(1), []);
      const sequences = sequencesIn(inputs, packed.ignored);
      let lossSum = 0;
      for (const pass of passesOf(sequences, packed.ignored, packed.tokensMax)) {
        await runPass(parameters, pass.inputs, { loss });
        lossSum += pass.counted * (loss.data[0] as number);
      }
      return Float32Array.of(lossSum / Math.max(1, countedIn(sequences)));
    },
  };
}

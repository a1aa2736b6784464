/** The graph of a step, and what is fed to it beside weights. */

import { EngineError, FactError } from '@murmuration/base';
import { createInputs, type Inputs, type InputValues, type SizedInputs } from '@murmuration/datasets';
import {
  differentiate,
  differentiateByUnit,
  estimateMemory,
  type Model,
  maskDropout,
  noiseOf,
} from '@murmuration/graph';
import { machineMemory } from '@murmuration/system';
import type { Tensor } from 'onnxruntime-node';
import { createTensor } from '../runtime/load-runtime.ts';
import { createNoise } from './dropout-noise.ts';
import type { RunModel } from './run-model.ts';

/** How a run's model becomes a step's. */
export interface TrainingGraphInit {
  readonly runModel: RunModel;
  readonly sizes: SizedInputs;
  readonly noiseSeed: string;
  /** Of each sample, written before each run: its dropout masks then follow from that alone. */
  readonly maskSeeds?: readonly string[];
  readonly checkpointActivations: boolean;
  /** What the step's two parts may hold in common before cheap values are computed again. None unless given. */
  readonly heldBytesMax?: number;
  /** What a step may take beside what the process holds already. Twice what the machine has unless given. */
  readonly stepBytesMax?: number | undefined;
  /**
   * Each sample's gradient is scaled down to a norm before they are added up, not averaged. `weights` says by 1 or 0 which
   * samples count: written before each run.
   */
  readonly byUnit?: { readonly clipNorm: number; readonly weights: Float32Array } | undefined;
}

/** Forward and backward pass for samples of one size: outputs `loss` and `gradient:P` for each parameter P. */
export interface TrainingGraph {
  readonly model: Model;
  /** Samples: written before each run. */
  readonly inputs: Inputs;
  /** Tensors over the samples and over the masks of dropout. */
  readonly feeds: Readonly<Record<string, Tensor>>;
  /** Draws the masks anew by the counter. */
  drawMasks(counter: number): void;
}

const tensorOf = ({ type, shape, data }: InputValues): Tensor =>
  createTensor(type as 'float32', data as Float32Array, shape);

/** Tensors over values of inputs. */
export const tensorsOf = (inputs: Inputs): Record<string, Tensor> =>
  Object.fromEntries(Object.entries(inputs).map(([name, values]) => [name, tensorOf(values)]));

/** onnxruntime refuses values for inputs that a graph does not have. */
export const wantedBy = <Value>(
  names: readonly string[],
  values: Readonly<Record<string, Value>>,
): Record<string, Value> =>
  Object.fromEntries(
    names.flatMap((name) => (Object.hasOwn(values, name) ? [[name, values[name] as Value]] : [])),
  );

/** The model with the inputs' sizes as numbers. */
export const withShapes = (model: Model, shapes: SizedInputs['shapes']): Model => ({
  ...model,
  graph: {
    ...model.graph,
    inputs: model.graph.inputs.map((input) => ({
      ...input,
      ...(shapes[input.name] && { shape: shapes[input.name] }),
    })),
  },
});

const megabytes = (bytes: number): number => Math.max(0, Math.round(bytes / 1e6));

/** A runtime may need less than estimated, since it reuses memory, but not that much less. */
const certainlyHuge = 2;

/**
 * What a run of the graph is taken to need of its estimate. Transformers of 4.9 million parameters took 1.0 to 1.2 times
 * as much in large steps, and half of it with activations computed again: the estimate knows nothing of the order that
 * onnxruntime is given then.
 */
const takenShare = { costly: 1.25, cuts: 0.75 } as const;

/** Throws before a machine without the memory for one step is brought to a halt. */
export function refuseHuge(
  training: Model,
  { checkpointActivations, stepBytesMax }: TrainingGraphInit,
): void {
  const { given, outputs, peak } = estimateMemory(training);
  if (stepBytesMax !== undefined) {
    const needed = outputs + takenShare[checkpointActivations ? 'cuts' : 'costly'] * peak;
    if (needed <= stepBytesMax) return;
    throw new EngineError(
      `Not enough memory to train: a step needs about ${megabytes(needed)} MB, but only ` +
        `${megabytes(stepBytesMax)} MB are available.`,
      {
        code: 'too-much-memory',
        bytes: needed,
        bytesMax: stepBytesMax,
      },
    );
  }
  const [wanted, bytes] = [given + outputs + peak, machineMemory().bytes];
  if (wanted < certainlyHuge * bytes) return;
  const gigabytes = (size: number): string => (size / 1e9).toPrecision(3);
  throw new EngineError(
    `Not enough memory to train: a step needs about ${gigabytes(wanted)} GB, but this machine has ` +
      `${gigabytes(bytes)} GB. A run with smaller batches or shorter samples needs less.`,
    { code: 'too-much-memory', bytes: wanted, bytesMax: bytes },
  );
}

/** The sizes that a graph is made for: where each sample's gradient is clipped, those of one. */
export const graphShapes = ({ sizes, byUnit }: TrainingGraphInit): SizedInputs['shapes'] =>
  byUnit
    ? Object.fromEntries(Object.entries(sizes.shapes).map(([name, [, ...sample]]) => [name, [1, ...sample]]))
    : sizes.shapes;

/** Dropout by masks, and the backward pass. Throws `EngineError` `bad-graph`. */
export function differentiateModel(model: Model, init: TrainingGraphInit): Model {
  const { runModel, checkpointActivations, heldBytesMax = 0, byUnit } = init;
  const { declarations, hasFrozenStatistics } = runModel;
  try {
    const masked = maskDropout(model);
    const parameters = declarations
      .filter(({ update }) => !(update && hasFrozenStatistics))
      .map(({ name }) => name);
    const hold = checkpointActivations ? 'cuts' : 'costly';
    const request = { loss: 'loss', parameters, hold, heldBytesMax } as const;
    return byUnit
      ? differentiateByUnit(masked, { ...request, clipNorm: byUnit.clipNorm, batch: byUnit.weights.length })
      : differentiate(masked, request);
  } catch (error) {
    if (!(error instanceof FactError)) throw error;
    throw new EngineError(error.message, { code: 'bad-graph', facts: error.facts }, { cause: error });
  }
}

/**
 * Differentiates the model and makes room for samples and masks. Throws `EngineError` `bad-graph`, `too-much-memory`.
 */
export function createTrainingGraph(init: TrainingGraphInit): TrainingGraph {
  const { runModel, sizes, noiseSeed, maskSeeds, byUnit } = init;
  const model = differentiateModel(withShapes(runModel.model, graphShapes(init)), init);
  refuseHuge(model, init);
  const shapes = new Map(model.graph.inputs.map(({ name, shape = [] }) => [name, shape.map(Number)]));
  const masks = noiseOf(model).map(({ name, keep }) => ({ name, keep, shape: shapes.get(name) ?? [] }));
  const noise = createNoise(masks, noiseSeed);
  const inputs = createInputs(runModel.inputs, sizes.shapes);
  return {
    model,
    inputs,
    feeds: {
      ...tensorsOf(inputs),
      ...Object.fromEntries(
        masks.map(({ name, shape }) => [name, createTensor('bool', noise.masks[name] as Uint8Array, shape)]),
      ),
      ...(byUnit && { 'unit:weights': createTensor('float32', byUnit.weights, [byUnit.weights.length]) }),
    },
    drawMasks(counter) {
      if (masks.length === 0) return;
      if (maskSeeds) noise.fillEach(maskSeeds);
      else noise.fill(counter);
    },
  };
}

/** Programs: sessions of onnxruntime over vectors that stay where they are. */

import { type ParameterLayout, tensorView } from '@murmuration/base';
import type { Inputs, TargetScores } from '@murmuration/datasets';
import { gradientName, type Model, outsideTraining, pruneModel, withExactRows } from '@murmuration/graph';
import { isEncoderGraph, isSpeechGraph } from '@murmuration/models';
import { machineMemory } from '@murmuration/system';
import type { Tensor } from 'onnxruntime-node';
import { heldShareMax } from '../defaults.ts';
import type { DeviceName } from '../runtime/devices.ts';
import { createTensor } from '../runtime/load-runtime.ts';
import { createProviderSession } from '../runtime/provider-session.ts';
import { createInPlaceSession, createSession, runSession } from '../runtime/session.ts';
import { withCausalBlocks } from './causal-attention.ts';
import { skipFinalReshapes } from './final-reshapes.ts';
import type { FrozenWeights } from './frozen-weights.ts';
import type { RunModel } from './run-model.ts';
import {
  createTrainingGraph,
  graphShapes,
  type TrainingGraphInit,
  tensorsOf,
  wantedBy,
  withShapes,
} from './training-graph.ts';
import { trimmed } from './trimmed-rows.ts';
import { trimmedWindows } from './trimmed-window.ts';

/** One micro-batch's forward and backward pass. */
export interface TrainingProgram {
  /** Written before each `run`. */
  readonly inputs: Inputs;
  /** With adaptive study: overwritten by each `run`. */
  readonly scores?: TargetScores;
  /** Resolves to the loss. Masks of dropout are drawn anew by the counter. `onPart` gets the share that is done. */
  run(counter: number, onPart?: (share: number) => void): Promise<number>;
}

/** A forward pass over any batch, as outside training. */
export interface ForwardProgram {
  run(parameters: Float32Array, inputs: Inputs): Promise<Float32Array>;
}

/** What both kinds are made of. */
export interface ProgramInit {
  readonly runModel: RunModel;
  readonly frozen: FrozenWeights;
  readonly threads: number;
  /** Whether a training or packed session frees its activations after each pass; by default only that of a large model does. */
  readonly freesMemory?: boolean;
  /** Where a training graph runs; on the CPU unless given. */
  readonly provider?: DeviceName;
}

/** Tensors over the parts of a vector. */
export const viewTensors = (vector: Float32Array, layout: ParameterLayout): Record<string, Tensor> =>
  Object.fromEntries(
    layout.slots.map((slot) => [slot.name, createTensor('float32', tensorView(vector, slot), slot.shape)]),
  );

/** Where gradients are written, each in the shape in which the graph gives it. */
export function gradientTensors(
  gradient: Float32Array,
  layout: ParameterLayout,
  { graph }: Model,
): Record<string, Tensor> {
  const shapes = new Map(graph.outputs.map(({ name, shape }) => [name, shape]));
  return Object.fromEntries(
    layout.slots
      .filter((slot) => shapes.has(gradientName(slot.name)))
      .map((slot) => {
        const name = gradientName(slot.name);
        const shape = shapes.get(name)?.map(Number) ?? slot.shape;
        return [name, createTensor('float32', tensorView(gradient, slot), shape)];
      }),
  );
}

/**
 * What makes a step faster on a processor: causal attention skips what is hidden, and memory is used while there is
 * some.
 */
export async function forProcessor(
  init: TrainingGraphInit,
  frozen: FrozenWeights,
): Promise<TrainingGraphInit> {
  const { runModel } = init;
  // Masks are constants, which are stored as float32.
  const model = await withCausalBlocks(withShapes(runModel.model, graphShapes(init)), frozen.feeds);
  return { ...init, runModel: { ...runModel, model }, heldBytesMax: heldShareMax * machineMemory().bytes };
}

/**
 * Differentiates the model and holds its session; gradients are written into `gradient` where they lie. Throws
 * `EngineError` `bad-graph`, `device-failed`.
 */
export async function createTrainingProgram(
  init: ProgramInit &
    TrainingGraphInit & {
      readonly parameters: Float32Array;
      readonly gradient: Float32Array;
    },
): Promise<TrainingProgram> {
  const { runModel, frozen, parameters, gradient, sizes, threads, provider = 'cpu' } = init;
  const onProcessor = provider === 'cpu';
  const graph = createTrainingGraph(onProcessor ? await forProcessor(init, frozen) : init);
  const { model: whole, inputs, feeds, drawMasks } = graph;
  const short = skipFinalReshapes(whole);
  const model = onProcessor ? frozen.readBy(short) : short;
  const session = onProcessor
    ? await createInPlaceSession(model, threads, {
        dimensions: sizes.sizes,
        freesMemory: init.freesMemory ?? frozen.isLarge,
      })
    : await createProviderSession(model, provider, init, sizes.sizes);
  const loss = new Float32Array(1);
  const wanted = model.graph.inputs.map(({ name }) => name);
  const allFeeds = wantedBy(wanted, {
    ...viewTensors(parameters, runModel.layout),
    ...(onProcessor && frozen.feeds),
    ...feeds,
  });
  const fetches = {
    ...gradientTensors(gradient, runModel.layout, model),
    loss: createTensor('float32', loss, []),
  };
  return {
    inputs,
    async run(counter) {
      drawMasks(counter);
      await session.run(allFeeds, fetches);
      return loss[0] as number;
    },
  };
}

/** A forward pass that returns several float32 values of the graph, in the order in which they were named. */
export type ForwardPass = (parameters: Float32Array, inputs: Inputs) => Promise<readonly Float32Array[]>;

/** The part of the model that computes some values, without what is for training only. */
export async function createForwardPass(init: ProgramInit, outputs: readonly string[]): Promise<ForwardPass> {
  const { runModel, frozen, threads } = init;
  const { model } = runModel;
  const still = { ...model, graph: { ...model.graph, nodes: model.graph.nodes.map(outsideTraining) } };
  const forward = frozen.readBy(withExactRows(pruneModel(still, outputs)));
  const session = await createSession(forward, threads, { freesMemory: frozen.isLarge });
  const trim = isEncoderGraph(model) ? trimmed : isSpeechGraph(model) ? trimmedWindows : undefined;
  return async (parameters, inputs) => {
    const feeds = wantedBy(session.inputNames, {
      ...viewTensors(parameters, runModel.layout),
      ...frozen.feeds,
      ...tensorsOf(trim?.(inputs) ?? inputs),
    });
    const results = await runSession(session, feeds, outputs);
    return outputs.map((output) => (results[output] as Tensor).data as Float32Array);
  };
}

/** `createForwardPass` for one output. */
export async function createForwardProgram(
  init: ProgramInit & { readonly output: string },
): Promise<ForwardProgram> {
  const pass = await createForwardPass(init, [init.output]);
  return { run: async (parameters, inputs) => (await pass(parameters, inputs))[0] as Float32Array };
}

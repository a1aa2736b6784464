/**
 * Steps on WebGPU. Parameters, gradient and optimizer states are buffers of the device from step to step: four graphs
 * (gradient, sum of micro-batches, squares of the gradient, update) take them as inputs and give new ones, and the old
 * ones are freed. What crosses to the host in a step is samples, the loss, and one number per parameter for the norm.
 */

import type { RunConfig } from '@murmuration/base';
import type { Tensor } from 'onnxruntime-node';
import { createTrainingGraph, type TrainingGraphInit, wantedBy } from '../graph/training-graph.ts';
import { type Optimizer, plainSum } from '../optimizers/optimizer.ts';
import { createTensor } from '../runtime/load-runtime.ts';
import { optimizersAgainstMemory } from '../runtime/session.ts';
import { type DeviceWeights, withWebgpuWeights } from '../runtime/webgpu-weights.ts';
import type { Learner } from '../steps/learner.ts';
import { createDeviceSession, type DeviceTensors, DeviceVector, disposeTensors } from './device-session.ts';
import { createNormGraph, createSumGraph, createUpdateGraph } from './update-graph.ts';

interface DeviceLearnerInit extends TrainingGraphInit {
  readonly inner: RunConfig['inner'];
  readonly frozen: DeviceWeights;
  /** The host's copies; its step and count of micro-batches are the learner's. */
  readonly optimizer: Optimizer;
}

const prefixed = (prefix: string, tensors: DeviceTensors): Record<string, Tensor> =>
  Object.fromEntries(Object.entries(tensors).map(([name, tensor]) => [`${prefix}${name}`, tensor]));

/** The outputs of a kind, by parameter. */
const outputsOf = (prefix: string, outputs: DeviceTensors): Record<string, Tensor> =>
  Object.fromEntries(
    Object.entries(outputs).flatMap(([name, tensor]) =>
      name.startsWith(prefix) ? [[name.slice(prefix.length), tensor]] : [],
    ),
  );

const scalar = (value: number): Tensor => createTensor('float32', Float32Array.of(value), []);

/** Loads the step's graphs on the device. Throws `EngineError` `device-failed`. */
export async function createDeviceLearner(init: DeviceLearnerInit): Promise<Learner> {
  const { optimizer, runModel, inner, sizes } = init;
  const { declarations, layout } = runModel;
  const graph = createTrainingGraph(init);
  const { model, feeds: frozen } = await withWebgpuWeights(graph.model, init.frozen);
  const update = createUpdateGraph(declarations, layout, inner);
  const disabled = Object.keys(frozen).length > 0 ? optimizersAgainstMemory : [];
  const runGradient = await createDeviceSession(model, ['loss'], sizes.sizes, disabled);
  const runSum = await createDeviceSession(createSumGraph(layout));
  const runNorm = await createDeviceSession(createNormGraph(declarations, layout), ['squares']);
  const runUpdate = await createDeviceSession(update.model);
  const parameters = new DeviceVector(optimizer.parameters, layout.slots);
  const sum = new DeviceVector(optimizer.sum ?? optimizer.gradient, layout.slots);
  const states = Object.fromEntries(
    Object.entries(update.states).map(([state, parts]) => [
      state,
      new DeviceVector(optimizer.states[state] as Float32Array, parts),
    ]),
  );
  const wanted = model.graph.inputs.map(({ name }) => name);
  const trained = layout.slots.filter((_, index) => !declarations[index]?.update).map(({ name }) => name);

  return {
    isRemote: true,
    inputs: graph.inputs,
    get collected() {
      return optimizer.collected;
    },
    discard: () => optimizer.discard(),

    async collect(counter, { kept, added } = plainSum) {
      graph.drawMasks(counter);
      const feeds = { ...(await parameters.tensors()), ...frozen, ...graph.feeds };
      const outputs = await runGradient(wantedBy(wanted, feeds));
      const gradient = outputsOf('gradient:', outputs);
      if (optimizer.collected === 0) sum.replace(gradient);
      else {
        const sums = await runSum({
          ...prefixed('sum:', await sum.tensors()),
          ...prefixed('gradient:', gradient),
          kept: scalar(kept),
          added: scalar(added),
        });
        disposeTensors(gradient);
        sum.replace(outputsOf('next:sum:', sums));
      }
      optimizer.collected++;
      return ((outputs.loss as Tensor).data as Float32Array)[0] as number;
    },

    async gradientNorm() {
      const outputs = await runNorm(prefixed('gradient:', wantedBy(trained, await sum.tensors())));
      const squares = (outputs.squares as Tensor).data as Float32Array;
      return Math.sqrt(squares.reduce((total, square) => total + square, 0)) / optimizer.collected;
    },

    async update(...step) {
      const numbers = update.numbers(optimizer.beginStep(...step));
      const vectors = Object.entries({ parameter: parameters, ...states });
      const feeds: Record<string, Tensor> = {
        ...prefixed('gradient:', await sum.tensors()),
        ...Object.fromEntries(Object.entries(numbers).map(([name, value]) => [name, scalar(value)])),
      };
      for (const [kind, vector] of vectors)
        Object.assign(feeds, prefixed(`${kind}:`, await vector.tensors()));
      const outputs = await runUpdate(feeds);
      for (const [kind, vector] of vectors) vector.replace(outputsOf(`next:${kind}:`, outputs));
      optimizer.collected = 0;
    },

    async pull(what) {
      await parameters.pull();
      if (what === 'parameters') return;
      for (const state of Object.values(states)) await state.pull();
      if (optimizer.collected > 0) await sum.pull();
    },

    push(what) {
      if (what === 'moments') states.second?.push();
      else parameters.push();
      if (what === 'all') for (const vector of [sum, ...Object.values(states)]) vector.push();
    },
  };
}

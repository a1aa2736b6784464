/**
 * Sessions of onnxruntime on WebGPU whose values stay there: outputs are buffers of the device that later runs are fed
 * with. The binding for Node ends the process when such a buffer is asked for its data, so values travel through
 * graphs of Identity nodes: from host to device when the outputs stay there, from device to host when they do not.
 */

import { EngineError } from '@murmuration/base';
import { countOf, createGraphBuilder, type Model, writeModel } from '@murmuration/graph';
import type { InferenceSession, Tensor } from 'onnxruntime-node';
import { createTensor, ownErrorsOnly, runtime } from '../runtime/load-runtime.ts';
import { webgpuProvider } from '../runtime/providers.ts';
import { rewriteForWebgpu } from '../runtime/webgpu-graph.ts';

/** A place of a flat vector that is one tensor of a graph. */
export interface VectorPart {
  readonly name: string;
  readonly shape: readonly number[];
  /** Index of its first value. */
  readonly offset: number;
}

/** Tensors of the device by name. */
export type DeviceTensors = Readonly<Record<string, Tensor>>;

/** A graph on the device. Gives every output: on the device, or on the host where it was loaded so. */
export type DeviceSession = (feeds: Readonly<Record<string, Tensor>>) => Promise<DeviceTensors>;

const failing =
  (did: string) =>
  (cause: Error): never => {
    throw new EngineError(`WebGPU ${did}: ${cause.message.trim()}`, { code: 'device-failed' }, { cause });
  };

async function load(
  model: Model,
  hostOutputs: readonly string[],
  dimensions: Readonly<Record<string, number>> = {},
  disabledOptimizers: readonly string[] = [],
): Promise<InferenceSession> {
  const { InferenceSession } = runtime();
  try {
    return await InferenceSession.create(writeModel(model), {
      executionProviders: [webgpuProvider],
      graphOptimizationLevel: 'all',
      freeDimensionOverrides: dimensions,
      logSeverityLevel: ownErrorsOnly,
      extra: { optimization: { disable_specified_optimizers: disabledOptimizers.join(';') } },
      preferredOutputLocation: Object.fromEntries(
        model.graph.outputs.map(({ name }) => [name, hostOutputs.includes(name) ? 'cpu' : 'gpu-buffer']),
      ),
    });
  } catch (error) {
    return failing('cannot load the graph')(error as Error);
  }
}

/**
 * Loads a graph with what WebGPU has no kernel for rewritten; `hostOutputs` come down after each run. Throws
 * `EngineError` `device-failed`.
 */
export async function createDeviceSession(
  model: Model,
  hostOutputs: readonly string[] = [],
  dimensions: Readonly<Record<string, number>> = {},
  disabledOptimizers: readonly string[] = [],
): Promise<DeviceSession> {
  const session = await load(rewriteForWebgpu(model), hostOutputs, dimensions, disabledOptimizers);
  return (feeds) => session.run(feeds).catch(failing('failed to run the graph'));
}

const failedCopy = failing('failed to copy a tensor');
const copied = (name: string): string => `${name}:copy`;

/** Every part through an Identity node. */
function copyingGraph(parts: readonly VectorPart[]): Model {
  const graph = createGraphBuilder('copy');
  for (const { name, shape } of parts) {
    graph.input(name, 'float32', shape);
    graph.output(graph.node('Identity', [name], {}, copied(name)), 'float32', shape);
  }
  return graph.model();
}

/** Frees buffers of the device. */
export function disposeTensors(tensors: DeviceTensors): void {
  for (const tensor of Object.values(tensors)) tensor.dispose();
}

/** Which of the two copies of a vector holds its values. */
type Newest = 'host' | 'device' | 'both';

/** A flat vector of the host that is also a tensor per part on the device. */
export class DeviceVector {
  readonly #parts: readonly VectorPart[];
  readonly #host: Float32Array;
  #tensors: DeviceTensors = {};
  #newest: Newest = 'host';
  #upload: Promise<InferenceSession> | undefined;
  #download: Promise<InferenceSession> | undefined;

  constructor(host: Float32Array, parts: readonly VectorPart[]) {
    this.#host = host;
    this.#parts = parts;
  }

  /** Parts as tensors of the device: taken up first where the host's values are newer. */
  async tensors(): Promise<DeviceTensors> {
    if (this.#newest === 'host' && this.#parts.length > 0) {
      this.#upload ??= load(copyingGraph(this.#parts), []);
      const copies = await (await this.#upload).run(this.#views()).catch(failedCopy);
      disposeTensors(this.#tensors);
      this.#tensors = Object.fromEntries(
        this.#parts.map(({ name }) => [name, copies[copied(name)] as Tensor]),
      );
      this.#newest = 'both';
    }
    return this.#tensors;
  }

  /** Puts a run's outputs in the place of the tensors so far, which are freed. */
  replace(outputs: Readonly<Record<string, Tensor>>): void {
    const before = this.#tensors;
    this.#tensors = Object.fromEntries(this.#parts.map(({ name }) => [name, outputs[name] as Tensor]));
    this.#newest = 'device';
    disposeTensors(before);
  }

  /** Brings the values down where the device's are newer. */
  async pull(): Promise<void> {
    if (this.#newest !== 'device') return;
    this.#download ??= load(
      copyingGraph(this.#parts),
      this.#parts.map(({ name }) => copied(name)),
    );
    const fetches = Object.fromEntries(
      Object.entries(this.#views()).map(([name, view]) => [copied(name), view]),
    );
    await (await this.#download).run(this.#tensors, fetches).catch(failedCopy);
    this.#newest = 'both';
  }

  /** The host's values have changed. */
  push(): void {
    this.#newest = 'host';
  }

  #views(): Record<string, Tensor> {
    return Object.fromEntries(
      this.#parts.map(({ name, shape, offset }) => {
        const values = this.#host.subarray(offset, offset + countOf(shape));
        return [name, createTensor('float32', values, shape)];
      }),
    );
  }
}

/**
 * A training graph on a device, beside an optimizer on the host: parameters and gradients travel each time. Frozen
 * weights stay on the device as they are stored, and each product dequantizes its own matrix.
 */

import { EngineError, type ParameterLayout } from '@murmuration/base';
import { type Model, type Tensor, withRunnableOpset } from '@murmuration/graph';
import type { InferenceSession } from 'onnxruntime-node';
import { type AcceleratorName, oneLine } from './devices.ts';
import type { Profile } from './profile.ts';
import { providerOf } from './providers.ts';
import { createSession, type InPlaceSession, optimizersAgainstMemory } from './session.ts';
import { rewriteForWebgpu } from './webgpu-graph.ts';
import { type DeviceWeights, withWebgpuWeights } from './webgpu-weights.ts';
import { createWeightFiles, type WeightFiles } from './weight-files.ts';

interface ProviderInit {
  readonly runModel: { readonly frozen: ParameterLayout };
  readonly frozen: DeviceWeights & { tensor(name: string): Float32Array };
  readonly device?: { readonly adapter?: number };
  readonly threads: number;
  readonly profile?: Profile;
}

/** DirectML has no kernels for opsets 22 and 23 (`OperatorVersions.h` in onnxruntime). */
export function modelFor(provider: AcceleratorName, model: Model): Model {
  if (provider !== 'dml') return provider === 'webgpu' ? rewriteForWebgpu(model) : model;
  const nodes = model.graph.nodes.map((node) =>
    node.operator === 'RMSNormalization' ? { ...node, operator: 'SimplifiedLayerNormalization' } : node,
  );
  return withRunnableOpset({ ...model, graph: { ...model.graph, nodes } }, true);
}

/** CoreML multiplies only by constant float32 matrices. */
export const keepsStoredWeights = (provider: AcceleratorName): boolean => provider !== 'coreml';

/** As initializers, of which each session has its own copy: the binding for Node has buffers only of WebGPU. */
function withFrozen(given: Model, provider: AcceleratorName, init: ProviderInit, files: WeightFiles): Model {
  const { runModel, frozen } = init;
  const { model, pieces } = keepsStoredWeights(provider)
    ? frozen.readOnDevice(given, true)
    : { model: given };
  const { graph } = model;
  const weights = pieces
    ? pieces.map((piece) => {
        const { name, type, shape } = piece;
        return files.put({ name, type, shape, data: frozen.piece(piece).data } as Tensor);
      })
    : runModel.frozen.slots
        .filter((slot) => graph.inputs.some(({ name }) => name === slot.name))
        .map(({ name, shape }) => files.put({ name, type: 'float32', shape, data: frozen.tensor(name) }));
  const names = new Set(weights.map(({ name }) => name));
  const inputs = graph.inputs.filter(({ name }) => !names.has(name));
  return { ...model, graph: { ...graph, inputs, initializers: [...graph.initializers, ...weights] } };
}

/**
 * Loads a graph for the sizes in `dimensions`, or unoptimized for any size. Throws `EngineError` `bad-graph`, `disk`,
 * `disk-full`; running throws `device-failed`.
 */
export async function createProviderSession(
  given: Model,
  provider: AcceleratorName,
  init: ProviderInit,
  dimensions?: Readonly<Record<string, number>>,
): Promise<InPlaceSession> {
  const files = createWeightFiles();
  try {
    const runnable = modelFor(provider, given);
    const { model, feeds: weights } =
      provider === 'webgpu'
        ? await withWebgpuWeights(runnable, init.frozen)
        : { model: withFrozen(runnable, provider, init, files), feeds: {} };
    const load = (more: InferenceSession.SessionOptions): Promise<InferenceSession> =>
      createSession(model, init.threads, {
        ...(dimensions
          ? { dimensions, disabledOptimizers: optimizersAgainstMemory }
          : { disabledOptimizers: 'all' }),
        more,
        weightsFolder: files.folder,
        provider: providerOf(provider, init.device?.adapter),
      });
    const session = await (init.profile ? init.profile.record(load) : load({}));
    return {
      async run(feeds, fetches) {
        await session.run({ ...feeds, ...weights }, fetches).catch((cause: Error) => {
          throw new EngineError(
            `${provider} failed to run the graph: ${oneLine(cause.message)}`,
            { code: 'device-failed', provider },
            { cause },
          );
        });
      },
      release: () => session.release(),
    };
  } finally {
    files.remove();
  }
}

/**
 * A training graph on a device, beside an optimizer on the host: parameters and gradients travel each time. Frozen
 * weights are initializers, which onnxruntime copies to the device once.
 */

import { EngineError, type ParameterLayout } from '@murmuration/base';
import { type Model, withRunnableOpset } from '@murmuration/onnx';
import type { InferenceSession } from 'onnxruntime-node';
import { type AcceleratorName, oneLine } from './devices.ts';
import { type InPlaceSession, loadSession, optimizersAgainstMemory } from './session.ts';
import { rewriteForWebgpu } from './webgpu-graph.ts';
import { createWeightFiles, type WeightFiles } from './weight-files.ts';

/** Channels stay where they are: moving them to the end breaks graphs with Resize in this version of onnxruntime. */
export const webgpuProvider: InferenceSession.WebGpuExecutionProviderOption = {
  name: 'webgpu',
  preferredLayout: 'NCHW',
};

interface ProviderInit {
  readonly runModel: { readonly frozen: ParameterLayout };
  readonly frozen: { tensor(name: string): Float32Array };
  readonly threads: number;
}

/** DirectML has no kernels for opsets 22 and 23 (`OperatorVersions.h` in onnxruntime). */
export function modelFor(provider: AcceleratorName, model: Model): Model {
  if (provider !== 'dml') return provider === 'webgpu' ? rewriteForWebgpu(model) : model;
  const nodes = model.graph.nodes.map((node) =>
    node.operator === 'RMSNormalization' ? { ...node, operator: 'SimplifiedLayerNormalization' } : node,
  );
  return withRunnableOpset({ ...model, graph: { ...model.graph, nodes } }, true);
}

function withFrozen(model: Model, { runModel, frozen }: ProviderInit, files: WeightFiles): Model {
  const { graph } = model;
  const shapes = new Map(runModel.frozen.slots.map(({ name, shape }) => [name, shape]));
  const weights = graph.inputs.flatMap(({ name }) => {
    const shape = shapes.get(name);
    return shape ? [files.put({ name, type: 'float32', shape, data: frozen.tensor(name) })] : [];
  });
  const inputs = graph.inputs.filter(({ name }) => !shapes.has(name));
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
    const model = withFrozen(modelFor(provider, given), init, files);
    const session = await loadSession(
      model,
      init.threads,
      dimensions ?? {},
      dimensions ? optimizersAgainstMemory : 'all',
      {
        weightsFolder: files.folder,
        provider: provider === 'webgpu' ? webgpuProvider : provider,
      },
    );
    return {
      async run(feeds, fetches) {
        await session.run(feeds, fetches).catch((cause: Error) => {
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

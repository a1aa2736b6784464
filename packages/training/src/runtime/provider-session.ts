/**
 * A training graph on a device whose buffers the binding for Node cannot hold (all but WebGPU's): the step's graph runs
 * there, and parameters and gradients travel each time.
 */

import { EngineError } from '@murmuration/base';
import { type Model, writeModel } from '@murmuration/onnx';
import type { InferenceSession } from 'onnxruntime-node';
import { type AcceleratorName, oneLine } from './devices.ts';
import { ownErrorsOnly, runtime } from './load-runtime.ts';
import type { InPlaceSession } from './session.ts';

/** Loads a graph with symbolic sizes fixed by `dimensions`. Throws `EngineError` `device-failed`. */
export async function createProviderSession(
  model: Model,
  provider: AcceleratorName,
  dimensions: Readonly<Record<string, number>> = {},
): Promise<InPlaceSession> {
  const failure = (did: string, error: unknown): EngineError =>
    new EngineError(
      `${provider} ${did}: ${oneLine((error as Error).message)}`,
      { code: 'device-failed', provider },
      { cause: error },
    );
  const options: InferenceSession.SessionOptions = {
    executionProviders: [provider],
    graphOptimizationLevel: 'all',
    // DirectML takes no planned memory; the others gain nothing from it that was measured.
    enableMemPattern: false,
    freeDimensionOverrides: dimensions,
    logSeverityLevel: ownErrorsOnly,
  };
  const session = await runtime()
    .InferenceSession.create(writeModel(model), options)
    .catch((error: unknown) => {
      throw failure('cannot load the graph', error);
    });
  return {
    async run(feeds, fetches) {
      try {
        await session.run(feeds, fetches);
      } catch (error) {
        throw failure('failed to run the graph', error);
      }
    },
    release: () => session.release(),
  };
}

/**
 * Multiplies the same matrices on a device and on the CPU, and compares results and times. The matrices stay on the
 * device between the products, so that what is measured is arithmetic.
 */

import { availableParallelism } from 'node:os';
import { createGraphBuilder, type Model, writeModel } from '@murmuration/graph';
import type { Tensor } from 'onnxruntime-node';
import { adaptersMax, slowRunMs, trialProducts, trialRuns, trialSizes } from '../defaults.ts';
import type { AcceleratorName, TrialResult } from '../runtime/devices.ts';
import { createTensor, runtime } from '../runtime/load-runtime.ts';
import { providerOf } from '../runtime/providers.ts';

/** A product of many matrices, and the mean of what comes out. */
function trialModel(size: number): Model {
  const graph = createGraphBuilder('trial');
  const matrix = graph.input('matrix', 'float32', [size, size]);
  let product = matrix;
  for (let count = 0; count < trialProducts; count++) product = graph.node('MatMul', [product, matrix]);
  const axes = graph.int64s([0, 1]);
  graph.output(graph.node('ReduceMean', [product, axes], {}, 'mean'), 'float32', [1, 1]);
  return graph.model();
}

/** The mean, and the shortest time of a run after the first. */
async function measure(
  device: AcceleratorName | 'cpu',
  size: number,
  adapter?: number,
): Promise<[number, number]> {
  const session = await runtime().InferenceSession.create(writeModel(trialModel(size)), {
    executionProviders: [providerOf(device, adapter)],
    intraOpNumThreads: availableParallelism(),
    logSeverityLevel: 4,
  });
  // Rows of each product add up to 1.
  const values = Float32Array.from({ length: size * size }, (_, index) => (1 + (index % 7)) / (4 * size));
  const matrix = createTensor('float32', values, [size, size]);
  let mean = Number.NaN;
  let shortestMs = Number.POSITIVE_INFINITY;
  for (let run = 0; run <= trialRuns; run++) {
    const startedMs = performance.now();
    const outputs = await session.run({ matrix });
    mean = ((outputs.mean as Tensor).data as Float32Array)[0] as number;
    if (run > 0) shortestMs = Math.min(shortestMs, performance.now() - startedMs);
  }
  return [mean, shortestMs];
}

/** DirectML's first adapter is the display's: in a laptop usually the integrated GPU. Missing and software adapters fail. */
async function fastestAdapter(): Promise<number> {
  const timesMs: number[] = [];
  for (let adapter = 0; adapter < adaptersMax; adapter++)
    timesMs.push(
      await measure('dml', trialSizes.adapter, adapter).then(
        ([, ms]) => ms,
        () => Number.POSITIVE_INFINITY,
      ),
    );
  return timesMs.indexOf(Math.min(...timesMs));
}

export async function tryProducts(device: AcceleratorName, sizeMax: number): Promise<TrialResult> {
  const adapter = device === 'dml' ? await fastestAdapter() : undefined;
  const isSlow =
    sizeMax > trialSizes.slow && (await measure(device, trialSizes.slow, adapter))[1] > slowRunMs;
  const size = isSlow ? trialSizes.slow : sizeMax;
  const [mean, deviceMs] = await measure(device, size, adapter);
  const [expected, cpuMs] = await measure('cpu', size);
  if (!(Math.abs(mean - expected) <= 1e-2 * Math.abs(expected)))
    return {
      kind: 'failed',
      reason: `matrix multiplication gave a wrong result: expected a mean of ${expected}, got ${mean}`,
    };
  return {
    kind: 'ran',
    speed: cpuMs / deviceMs,
    gflops: (2 * trialProducts * size ** 3) / deviceMs / 1e6,
    ...(adapter !== undefined && { adapter }),
  };
}

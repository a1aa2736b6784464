/**
 * Builds a run's weights from the Hugging Face cache, as its founder did. The graph comes from a stranger: it names only a
 * repository, and a blob is kept, and so served, only if it has the run's hash.
 */

import type { Cid, RunConfig } from '@murmuration/base';
import { frozenValues, type Model, parametersOf, readModel } from '@murmuration/graph';
import { lazyGraphOf, openFolderWeights, originIn } from '@murmuration/models';
import { importSources } from '@murmuration/store';
import { cachedRevisionsMax } from '../defaults.ts';
import { type RunWeights, weightsOf } from '../founding/run-weights.ts';

interface WantedWeights {
  readonly run: RunConfig;
  readonly graph: Uint8Array;
  readonly cid: Cid;
  readonly bytes: number;
}

function weightsIn(folder: string, graph: Model, { data, nonce }: RunConfig): RunWeights {
  const values = frozenValues(lazyGraphOf(openFolderWeights(folder), 0).graph.initializers);
  function* parameters(): Generator<Float32Array> {
    for (const { name } of parametersOf(graph)) yield* values.pieces?.(name) ?? [];
  }
  return weightsOf({ graph, data, onDisk: { frozen: values, parameters } }, nonce);
}

/** Returns whether the store has the blob now. A damaged or different model is no error: peers have the right one. */
export async function importCachedWeights(
  { run, graph, cid, bytes }: WantedWeights,
  store: Parameters<typeof importSources>[0],
  signal: AbortSignal,
): Promise<boolean> {
  try {
    const model = readModel(graph);
    const repository = originIn(model)?.repository;
    if (!repository) return false;
    const { cachedSnapshots } = await import('@murmuration/models/hub');
    const importFrom = async (folder: string): Promise<boolean> => {
      const source = weightsIn(folder, model, run)[cid === run.initial.tensors ? 'initial' : 'frozen'];
      if (source?.bytes !== bytes) return false;
      return (await importSources(store, [{ ...source, expected: cid }], { signal })).includes(cid);
    };
    for (const folder of cachedSnapshots(repository).slice(0, cachedRevisionsMax))
      if (await importFrom(folder).catch(() => signal.throwIfAborted())) return true;
  } catch {
    signal.throwIfAborted();
  }
  return false;
}

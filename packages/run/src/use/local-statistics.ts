import { parametersOf, readModel } from '@murmuration/graph';
import { readStore } from '@murmuration/store';
import { runOf } from '../run-of.ts';

/**
 * Whether the run's model has batch-normalization statistics that each peer keeps to itself, so that peers evaluate and
 * export different models for one state root. Throws as `settingsOf`.
 */
export async function hasLocalStatistics(directory: string): Promise<boolean> {
  const { certifiesStatistics } = await import('@murmuration/training');
  return readStore(directory, async (store) => {
    const { run } = await runOf(store);
    const graph = certifiesStatistics(run) ? undefined : await store.getBlob(run.model.graph);
    return graph !== undefined && parametersOf(readModel(graph)).some(({ update }) => update);
  });
}

import { loadRuntime } from '@murmuration/training';
import type { StoredModel, StoredModelInit } from './stored-model.ts';

/**
 * The common model in the folder of an engine, which may be running: it is only read. Throws `EngineError` as starting
 * the engine does.
 */
export async function openStoredModel(init: StoredModelInit): Promise<StoredModel> {
  await loadRuntime();
  const { readStoredModel } = await import('./stored-model.ts');
  return readStoredModel(init);
}

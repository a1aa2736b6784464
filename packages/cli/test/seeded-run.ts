import { createRun, type RunModel, storeRun } from '@murmuration/peer';
import { openStore } from '@murmuration/store';

/** A run with fixed initial weights. Of those that a fresh nonce draws, some end every text at once. */
export async function foundSeededRun(directory: string, model: RunModel): Promise<void> {
  const store = openStore({ directory });
  const created = createRun({ name: 'ours', nonce: '0'.repeat(32), founders: [store.identity.peer], model });
  await storeRun(store, created).finally(() => store.close());
}

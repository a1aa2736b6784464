import type { Store } from '@murmuration/store';
import { runOf } from '../../run-of.ts';

/** Whether a folder's peer is its run's only member, so that no other one has to have the model. */
export async function isOnlyMember(store: Store): Promise<boolean> {
  if (!store.runId || !store.hasBlob(store.runId)) return false;
  const { lastStatus } = await import('@murmuration/peer');
  const { run } = await runOf(store);
  const roster = lastStatus(store)?.roster ?? run.founders;
  return roster.length === 1 && roster[0] === store.identity.peer;
}

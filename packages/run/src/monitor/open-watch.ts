import { openStore, readStore } from '@murmuration/store';
import { runIdIn, storedSettings } from '../run-of.ts';
import { type Stall, stallOf } from './stall.ts';
import type { RunStatus } from './status.ts';
import type { RunPicture, RunWatch } from './watch-run.ts';

/** Opens a data directory read-only to monitor its run. Throws `RunError` `no-store` if the directory has no run. */
export async function watchRun(directory: string): Promise<RunWatch> {
  const { openWatch } = await import('./watch-run.ts');
  const store = openStore({ directory, readOnly: true });
  try {
    return await openWatch(store);
  } catch (error) {
    store.close();
    throw error;
  }
}

/** Returns a run's current status, peers and findings. The peer may be running. Throws as `watchRun`. */
export async function pictureOf(directory: string): Promise<RunPicture> {
  const { openWatch } = await import('./watch-run.ts');
  return readStore(directory, async (store) => {
    runIdIn(store, directory);
    return (await openWatch(store)).look();
  });
}

/**
 * Returns a run's stored status (`RunPicture.summary`), which requires neither the ledger's history nor the run's
 * settings. Throws `RunError` `no-store` if the directory has no run.
 */
export async function statusOf(directory: string): Promise<RunStatus> {
  const { readStatus } = await import('./status.ts');
  return readStore(directory, async (store) => {
    const runId = runIdIn(store, directory);
    return readStatus(store, runId, await storedSettings(store, runId));
  });
}

/** The name of the pretrained model that the run of a data directory began with. */
export async function baseModelIn(directory: string): Promise<string | undefined> {
  const { baseModelOf } = await import('@murmuration/peer');
  return readStore(directory, async (store) => {
    const run = await storedSettings(store);
    return run && baseModelOf(run, await store.getBlob(run.model.graph));
  });
}

/** Why the run of a data directory cannot progress; `undefined` if it can, or its settings have not arrived. */
export async function stallIn(directory: string): Promise<Stall | undefined> {
  const [{ readStatus }, { readFindings }] = await Promise.all([
    import('./status.ts'),
    import('./read-findings.ts'),
  ]);
  return readStore(directory, async (store) => {
    const { runId } = store;
    const run = await storedSettings(store, runId);
    return runId && run && stallOf(readFindings(store, run, readStatus(store, runId, run)));
  });
}

/** Opens a data directory for monitoring. The modules that read it are loaded on first use: most commands need none. */
import { type Cid, decodeRunConfig } from '@murmuration/base';
import { openStore, readStore, type Store } from '@murmuration/store';
import { RunError } from '../errors.ts';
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

function runIdIn({ runId }: Store, directory: string): Cid {
  if (runId) return runId;
  throw new RunError(
    `${directory} does not belong to a run yet. Join a run with its link, or create one. For a model with parts, use \`murmur part list\`.`,
    { code: 'no-store', directory },
  );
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
    const settings = await store.getBlob(runId);
    return readStatus(store, runId, settings && decodeRunConfig(settings));
  });
}

/** The name of the pretrained model that the run of a data directory began with. */
export async function baseModelIn(directory: string): Promise<string | undefined> {
  const { baseModelOf } = await import('@murmuration/peer');
  return readStore(directory, async (store) => {
    const settings = store.runId && (await store.getBlob(store.runId));
    const run = settings && decodeRunConfig(settings);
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
    const settings = runId && (await store.getBlob(runId));
    if (!settings) return undefined;
    const run = decodeRunConfig(settings);
    return stallOf(readFindings(store, run, readStatus(store, runId, run)));
  });
}

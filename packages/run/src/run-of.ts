import { type Cid, decodeRunConfig, type RunConfig } from '@murmuration/base';
import { readStore, type Store } from '@murmuration/store';
import { RunError } from './errors.ts';

/** The id of a folder's run. Throws `RunError` `no-store` for a folder that has none. */
export function runIdIn({ runId }: Store, directory: string): Cid {
  if (runId) return runId;
  throw new RunError(
    `${directory} does not belong to a run yet. Join a run with its link, or create one. For a model with parts, use \`murmur part list\`.`,
    { code: 'no-store', directory },
  );
}

/** The settings of a run, by default the folder's; `undefined` until they have arrived. */
export async function storedSettings(store: Store, runId = store.runId): Promise<RunConfig | undefined> {
  const settings = runId && (await store.getBlob(runId));
  return settings && decodeRunConfig(settings);
}

/** The run of a folder, and its settings. Throws `RunError` `no-store` for a folder that has none. */
export async function runOf(store: Store): Promise<{ readonly run: RunConfig; readonly runId: Cid }> {
  const { runId, directory } = store;
  const run = await storedSettings(store, runId);
  if (runId && run) return { run, runId };
  throw new RunError(
    runId
      ? `${directory} has not received its run's settings from another peer yet. \`murmur doctor --store\` with that directory says why.`
      : `${directory} does not belong to a run.`,
    { code: 'no-store', path: directory },
  );
}

/** The settings of the run in a data directory, whose peer may be running. Throws as `runOf`, and `StoreError`. */
export async function settingsOf(directory: string): Promise<RunConfig> {
  return readStore(directory, async (store) => (await runOf(store)).run);
}

/** Throws `RunError` `not-text` for a model that only attached jobs can compute. */
export function checkHasGraph({ data }: Pick<RunConfig, 'data'>): void {
  if (data.kind === 'own')
    throw new RunError(
      'This run has no graph, so the peer cannot run its model. Run `murmur export FOLDER`, and load that in PyTorch.',
      { code: 'not-text' },
    );
}

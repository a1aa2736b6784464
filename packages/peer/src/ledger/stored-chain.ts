import { type Cid, decodeRunConfig, EngineError, type RunConfig } from '@murmuration/base';
import type { Store } from '@murmuration/store';
import { readNamed } from '@murmuration/system';

/** A run of a store's chain of amendments. */
export interface StoredRun {
  readonly run: RunConfig;
  readonly runId: Cid;
  readonly store: Store;
  /** Its genesis, and its last round that was not rolled back. */
  readonly first: number;
  readonly last: number;
  /** Its last round. */
  readonly end: number;
}

const decoded = new WeakMap<Store, Map<Cid, RunConfig>>();

function settingsIn(store: Store, runId: Cid): RunConfig | undefined {
  const known = decoded.get(store) ?? new Map<Cid, RunConfig>();
  decoded.set(store, known);
  const path = known.has(runId) ? undefined : store.blobPath(runId);
  try {
    if (path) known.set(runId, decodeRunConfig(readNamed(path, store.wholeOf(runId)?.size ?? 0, runId)));
  } catch (error) {
    if (!(error instanceof EngineError)) throw error;
  }
  return known.get(runId);
}

/** The oldest first. It begins after a run whose settings are missing or damaged. */
export function storedChain(store: Store): readonly StoredRun[] {
  const runs: StoredRun[] = [];
  let end = store.lastHeight() ?? 0;
  let last = end;
  for (const { runId, height: first } of store.lineage().toReversed()) {
    const run = settingsIn(store, runId);
    if (!run) break;
    runs.unshift({ run, runId, store, first, last, end });
    end = first - 1;
    last = Math.min(last, run.follows?.back ?? end);
  }
  return runs;
}

export const runAt = (chain: readonly StoredRun[], round: number): StoredRun | undefined =>
  chain.findLast(({ first }) => first <= round);

export const isRolledBack = (chain: readonly StoredRun[], round: number): boolean =>
  chain.some(({ first, last, end }) => round >= first && round > last && round <= end);

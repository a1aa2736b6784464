import { type Cid, decodeRunConfig, type RunConfig } from '@murmuration/base';
import { createEngine, type Engine, type EngineState } from '@murmuration/engine';
import { genesisBlockId } from '@murmuration/protocol';
import { openStore, type Store, StoreError } from '@murmuration/store';
import { defaults } from './defaults.ts';
import { PeerError } from './errors.ts';
import { savedConfig } from './peer-config.ts';
import { type KeptState, keptState, type StateChoice } from './releases/kept-state.ts';
import { runFiles } from './session/run-files.ts';

/** A peer's folder opened without a network: to evaluate, generate, export. */
export interface OfflineRun {
  readonly run: RunConfig;
  readonly store: Store;
  readonly engine: Engine;
  /** Id of the block at height 0. */
  readonly genesis: Cid;
  /** The round that the engine's parameters stand at. */
  readonly round: number;
  close(): Promise<void>;
}

/** At another state than the newest nothing stays in the folder. */
interface OfflineOptions extends StateChoice {
  readonly directory: string;
  readonly data?: readonly string[];
  readonly threads?: number;
}

/** Opens a store as its only owner, or to read it beside the peer that has it. */
function openFolder(directory: string): { readonly store: Store; readonly isRunning: boolean } {
  openStore({ directory, readOnly: true }).close();
  try {
    return { store: openStore({ directory }), isRunning: false };
  } catch (error) {
    if (!(error instanceof StoreError) || error.code !== 'locked') throw error;
    return { store: openStore({ directory, readOnly: true }), isRunning: true };
  }
}

/** Takes back what may still be undone, so that the engine stands at a certified round. */
async function toCertified(engine: Engine, { head, undoable }: EngineState, height: number): Promise<number> {
  let reached = head.height;
  for (const block of undoable.toReversed()) {
    if (block.height <= height) break;
    await engine.undo(block.block);
    reached = block.height - 1;
  }
  return reached;
}

/** A state that is kept beside the checkpoint. */
async function toKept(engine: Engine, { path, block, round, tensors }: KeptState): Promise<number> {
  await engine.install({ path, block, height: round, tensors, own: [] });
  return round;
}

/**
 * Opens the folder of a peer, with an engine at its last checkpoint. Of a peer that runs this is the newest certified
 * round that is on the disk; nothing of it is touched.
 * Throws `PeerError` `no-run`, `no-best`, `no-release`, or the store's and the engine's errors.
 */
export async function openOffline(options: OfflineOptions): Promise<OfflineRun> {
  const { store, isRunning } = openFolder(options.directory);
  try {
    const runId = store.runId;
    const settings = runId && (await store.getBlob(runId));
    const run = settings && decodeRunConfig(settings);
    const graph = run && (await store.getBlob(run.model.graph));
    if (!runId || !run || !graph)
      throw new PeerError(
        `${options.directory}: expected a folder whose peer has entered a run, found none`,
        { code: 'no-run', directory: options.directory },
      );
    const saved = savedConfig(store);
    const engine = await createEngine({
      run,
      runId,
      self: store.identity.peer,
      graph,
      ...runFiles(run, store),
      directory: `${options.directory}/engine`,
      isReader: isRunning || options.best || options.release,
      data: options.data ?? [],
      field: saved.field ?? undefined,
      speaker: saved.speaker ?? undefined,
      trainedOn: [...(options.data ?? []), ...(saved.data ?? [])],
      unit: saved.privacy?.unit,
      threads: options.threads ?? 1,
      niceness: defaults.niceness,
    });
    const genesis = genesisBlockId(runId);
    const close = async (): Promise<void> => {
      await engine.close().finally(() => store.close());
    };
    try {
      const state = await engine.open(genesis);
      const newest = isRunning ? (store.lastHeight() ?? 0) : state.head.height;
      // Chosen last: while its peer runs a better one may take its place.
      const kept = keptState(store, run, options);
      const round = kept ? await toKept(engine, kept) : await toCertified(engine, state, newest);
      return { run, store, engine, genesis, round, close };
    } catch (error) {
      await engine.close().catch(() => undefined);
      throw error;
    }
  } catch (error) {
    store.close();
    throw error;
  }
}

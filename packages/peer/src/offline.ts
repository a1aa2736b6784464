import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Cid,
  type ClassMap,
  computeDefaults,
  dataSettingsOf,
  type EngineError,
  type FileSettings,
  type RunConfig,
} from '@murmuration/base';
import {
  checkpointPosition,
  createEngine,
  type Engine,
  type EngineState,
  noLocalPart,
} from '@murmuration/engine';
import { type Block, genesisBlockId, readLedgerEntry } from '@murmuration/protocol';
import { openStore, type Store, StoreError } from '@murmuration/store';
import { makeFolder, removeTree, saveVector } from '@murmuration/system';
import { engineInitOf } from './engine-init.ts';
import { PeerError } from './errors.ts';
import { settledPatterns } from './files/saved-patterns.ts';
import { agreedModel } from './history/agreed-round.ts';
import { chosenRound } from './history/chosen-round.ts';
import type { RebuiltRound } from './history/read-round.ts';
import { blocksAfter, isCertified } from './ledger/blocks-after.ts';
import { runOrTrunkOf } from './parts/part-state.ts';
import { savedConfig } from './peer-config.ts';
import { bestReplay } from './releases/best-replay.ts';
import { isDefaultChoice, type KeptState, keptState, type StateChoice } from './releases/kept-state.ts';

/** A data directory opened without networking, for evaluation, generation and export. */
export interface OfflineRun {
  readonly run: RunConfig;
  readonly store: Store;
  readonly engine: Engine;
  /** Id of the block at height 0. */
  readonly genesis: Cid;
  /** The round that the engine's parameters stand at. */
  readonly round: number;
  /** Puts the engine at another state. Only for a reader. */
  install(state: KeptState): Promise<number>;
  close(): Promise<void>;
}

/** At another state than that of the checkpoint nothing stays in the folder. */
interface OfflineOptions extends StateChoice, FileSettings {
  readonly directory: string;
  readonly data?: readonly string[];
  readonly threads?: number;
  /** The engine writes nothing, so the caller may install other states. */
  readonly isReader?: boolean;
  /** Replaces the saved one. */
  readonly classMap?: ClassMap | undefined;
}

/** Opens a store as its only owner, or to read it: on a full disk, or beside the peer or the other reader that has it. */
function openFolder(directory: string): { readonly store: Store; readonly isLocked: boolean } {
  openStore({ directory, readOnly: true }).close();
  try {
    return { store: openStore({ directory }), isLocked: false };
  } catch (error) {
    if (!(error instanceof StoreError) || !['locked', 'disk-full'].includes(error.code)) throw error;
    return { store: openStore({ directory, readOnly: true }), isLocked: true };
  }
}

/** Whether the checkpoint stands at the last block of the ledger. */
function isUpToDate(store: Store, runId: Cid, directory: string): boolean {
  const position = checkpointPosition(directory, runId);
  const last = store.lastHeight() ?? 0;
  if (!position?.height) return last === 0;
  return position.height === last && isCertified(store, runId, position);
}

/** Takes back the blocks that the ledger does not have, so that the engine stands at a certified round. */
async function toCertified(
  engine: Engine,
  { head, undoable }: EngineState,
  store: Store,
  runId: Cid,
): Promise<number> {
  let reached = head.height;
  for (const block of undoable.toReversed()) {
    if (isCertified(store, runId, block)) break;
    await engine.undo(block.block);
    reached = block.height - 1;
  }
  return reached;
}

/** Applies the blocks that follow the engine's round, and returns the round that it reaches. */
async function applyBlocks(
  engine: Engine,
  store: Store,
  round: number,
  blocks: readonly Block[],
): Promise<number> {
  for (const { id, height, execution } of blocks) {
    const deltas = new Map<Cid, Uint8Array>();
    for (const { blob } of execution.inputs) {
      const bytes = await store.getBlob(blob);
      if (!bytes) return height - 1;
      deltas.set(blob, bytes);
    }
    await engine.apply(id, execution, deltas, []);
    await engine.settle(id);
  }
  return blocks.at(-1)?.height ?? round;
}

/** Installs the newest snapshot if it is later than the engine's round, and intact. Returns the engine's round. */
async function toSnapshot(engine: Engine, store: Store, runId: Cid, round: number): Promise<number> {
  const snapshot = store.newestSnapshot();
  const [entry] = snapshot && snapshot.height > round ? store.entries(snapshot.height, 1) : [];
  if (!snapshot || !entry) return round;
  const block = readLedgerEntry(entry.bytes, runId).id;
  return toKept(engine, { ...snapshot, block, round: snapshot.height }).catch((error: EngineError) => {
    if (error.code !== 'bad-snapshot' && error.code !== 'disk') throw error;
    return round;
  });
}

/** A state that is kept beside the checkpoint. */
async function toKept(engine: Engine, { path, block, round, tensors }: KeptState): Promise<number> {
  await engine.install({ path, block, height: round, tensors, own: [] });
  return round;
}

/** The engine takes a state only as a file, and the data directory may be read-only. */
async function toRebuilt(engine: Engine, { parameters, ...round }: RebuiltRound): Promise<number> {
  const folder = join(tmpdir(), `murmuration-round-${crypto.randomUUID()}`);
  const path = join(folder, 'parameters');
  try {
    makeFolder(folder, 0o700);
    saveVector(path, parameters);
    return await toKept(engine, { ...round, path });
  } finally {
    removeTree(folder);
  }
}

/**
 * Opens a data directory without networking, with an engine at the latest certified round by default. A running peer
 * is not affected. Throws `PeerError` `no-run`, `no-best`, `no-release`, `no-round`, and store and engine errors.
 */
export async function openOffline(options: OfflineOptions): Promise<OfflineRun> {
  const { store, isLocked } = openFolder(options.directory);
  try {
    const { run, runId } = (await runOrTrunkOf(store)) ?? {};
    const graph = run && (await store.getBlob(run.model.graph));
    if (!runId || !run || !graph)
      throw new PeerError(`${options.directory} does not belong to a run yet.`, {
        code: 'no-run',
        directory: options.directory,
      });
    const saved = savedConfig(store);
    const { data = [], threads = 1, classMap = saved.classMap } = options;
    const config = {
      ...dataSettingsOf(saved),
      ...settledPatterns(options, saved),
      classMap,
      data: [...data],
      threads,
      niceness: computeDefaults.niceness,
    };
    const init = engineInitOf({ run, runId, graph }, store, config);
    if (run.delta.localFrom && store.lastHeight() && !checkpointPosition(init.directory, runId))
      throw noLocalPart(init.directory);
    const { isReader, best, release, modelPart } = options;
    const rebuilt =
      (await chosenRound(store, run, options)) ??
      (isDefaultChoice(options) ? await agreedModel(store, run) : undefined);
    const isOtherState =
      isReader || rebuilt !== undefined || best || release || modelPart !== undefined || !store.runId;
    const engine = await createEngine({
      ...init,
      // The upgrade needs the token cache as an earlier version left it.
      isReader: isLocked || store.isOutdated() || isOtherState || !isUpToDate(store, runId, init.directory),
      trainedOn: [...data, ...(saved.data ?? [])],
      unit: saved.privacy?.unit,
    });
    const genesis = genesisBlockId(runId);
    const close = async (): Promise<void> => {
      await engine.close().finally(() => store.close());
    };
    try {
      const state = await engine.open(genesis);
      const opened = {
        run,
        store,
        engine,
        genesis,
        install: (other: KeptState) => toKept(engine, other),
        close,
      };
      if (rebuilt) return { ...opened, round: await toRebuilt(engine, rebuilt) };
      // Chosen last: while its peer runs a better one may take its place.
      const replay = best && !release && modelPart === undefined ? bestReplay(store, run) : undefined;
      const kept = replay?.from ?? keptState(store, run, options);
      const stored = kept
        ? await toKept(engine, kept)
        : await toSnapshot(engine, store, runId, await toCertified(engine, state, store, runId));
      const later = kept ? (replay?.blocks ?? []) : blocksAfter(store, { run, runId }, stored);
      const round = await applyBlocks(engine, store, stored, later);
      replay?.check(round);
      return { ...opened, round };
    } catch (error) {
      await engine.close().catch(() => undefined);
      throw error;
    }
  } catch (error) {
    store.close();
    throw error;
  }
}

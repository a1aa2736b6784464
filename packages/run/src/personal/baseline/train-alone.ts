/**
 * What the folder's peer would be alone. The run's first model does again what the peer has contributed, one
 * contribution after another: as many inner steps, on the peer's own data only, in a run of its own (`lone-run.ts`). It is
 * measured where the common model was, on the same samples. All of it is in the subfolder `alone`; of the rest nothing
 * is written. The engine stays that of a chain's first run, and is opened again with the settings of each amendment.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type Cid, type RunConfig, second, unitOf } from '@murmuration/base';
import type { ReadingProgress } from '@murmuration/datasets';
import { type FullEngine, forgetLastDelta } from '@murmuration/engine';
import {
  allowsTag,
  lastStatus,
  measuredBytes,
  measuredCurve,
  measureLoss,
  type PeerConfig,
  runAt,
  type StoredRun,
  storedChain,
} from '@murmuration/peer';
import { lockFolder, processUsing, readStore, type Store } from '@murmuration/store';
import { type LocalModel, localModelAt, recordLocalModel, removeTree } from '@murmuration/system';
import { runOf } from '../../run-of.ts';
import {
  type AloneLine,
  addAlone,
  aloneFolder,
  aloneRounds,
  doneBy,
  hasAlone,
  isTrained,
  readAlone,
  writeAlone,
} from './alone-file.ts';
import { lonePeerOf, openLoneEngine } from './lone-engine.ts';
import { LoneRun } from './lone-run.ts';
import { type OwnWork, OwnWorkReader } from './own-work.ts';
import { type SetCurves, SetCurvesReader, untilRollBack } from './set-curves.ts';

/** The loss curves of the shared model and the local-only baseline on each evaluation set. */
export interface AloneResult {
  /** For text, losses are in nats per byte. */
  readonly unit: 'tokens' | 'samples';
  readonly curves: readonly SetCurves[];
}

/** A progress event of `trainAlone`. */
export type AloneNews =
  /** `lost`: the saved baseline is gone or void, so training restarts. */
  | { readonly kind: 'opened'; readonly round: number; readonly lost: boolean }
  | { readonly kind: 'reading'; readonly progress: ReadingProgress }
  /** The baseline has matched the contribution in `round`; `newest` is the run's latest round. */
  | { readonly kind: 'trained'; readonly round: number; readonly newest: number }
  | { readonly kind: 'measured'; readonly result: AloneResult }
  /** The baseline has caught up, and waits for the running peer's next contribution. */
  | { readonly kind: 'waiting' };

/** The options of `trainAlone`. */
export interface TrainAloneOptions {
  /** The data directory. The peer may be running. */
  readonly directory: string;
  readonly threads?: number;
  /** Stops training; a later call resumes it. */
  readonly signal?: AbortSignal;
  onNews?(news: AloneNews): void;
}

const lookEveryMs = 0.5 * second;
/** A peer measures the last round of a run after its end; so long after it nothing more is expected. */
const afterEndMs = 15 * second;

interface Alone {
  readonly store: Store;
  /** The run whose work is repeated. */
  readonly run: RunConfig;
  readonly runId: Cid;
  readonly config: PeerConfig;
  readonly engine: FullEngine;
  readonly lone: LoneRun;
  readonly signal: AbortSignal;
  readonly lines: AloneLine[];
  /** For each set the next round that the common model was measured in: reading all of them takes long. */
  readonly upcoming: Map<string | undefined, number>;
  /** Saves the last checkpoint once it has caught up, instead of waiting for the peer. */
  readonly finishes: boolean;
}

const lastTrained = ({ lines }: Pick<Alone, 'lines'>): { readonly round: number; readonly steps: number } =>
  lines.findLast(isTrained) ?? { round: 0, steps: 0 };

const engineFolder = (directory: string): string => join(aloneFolder(directory), 'engine');

/** In the engine's folder, so that they are discarded with it. */
const checkpointPath = (directory: string, name: 'best' | 'last'): string =>
  join(engineFolder(directory), name);

async function keep({ store, engine, lone }: Alone, name: 'best' | 'last'): Promise<void> {
  const path = checkpointPath(store.directory, name);
  recordLocalModel({ path, tensors: await engine.saveParameters(path, lone.parameters) });
}

const workAfter = (store: Store, lines: readonly AloneLine[]): OwnWorkReader =>
  new OwnWorkReader(store, { self: store.identity.peer, round: lines.findLast(isTrained)?.round ?? 0 });

const runOfWork = (store: Store, work: OwnWork | undefined): StoredRun =>
  runAt(storedChain(store), work?.round ?? Number.POSITIVE_INFINITY) as StoredRun;

function note(alone: Pick<Alone, 'store' | 'lines'>, line: AloneLine): void {
  addAlone(alone.store.directory, line);
  alone.lines.push(line);
}

/** The first round from this one on in which the common model was measured on a set, if there is one so far. */
function nextMeasured(
  { store, upcoming }: Alone,
  set: string | undefined,
  round: number,
): number | undefined {
  const known = upcoming.get(set);
  if (known !== undefined && known >= round) return known;
  const found = measuredCurve(store, set, round).rounds[0]?.round;
  if (found !== undefined) upcoming.set(set, found);
  return found;
}

/** Whether the common model was measured on this between the newest work and the next, and the one alone was not. */
function isDue(alone: Alone, set: string | undefined, next: OwnWork | undefined): boolean {
  const newest = alone.lines.findLastIndex(isTrained);
  const isMeasured = alone.lines.slice(newest + 1).some((line) => !isTrained(line) && line.set === set);
  if (newest < 0 || isMeasured) return false;
  const beside = nextMeasured(alone, set, lastTrained(alone).round);
  return beside !== undefined && beside < (next?.round ?? Number.POSITIVE_INFINITY);
}

/** Measures where the common model was; returns whether there was something to measure. */
async function measure(alone: Alone, next: OwnWork | undefined): Promise<boolean> {
  const { store, config, engine, signal } = alone;
  const { round } = lastTrained(alone);
  const due = [...new Set([undefined, ...config.evaluate])].filter((set) => isDue(alone, set, next));
  for (const set of due) {
    if (signal.aborted) return false;
    const what = { config, set, bytesMax: measuredBytes(store) };
    const { loss, sample } = await measureLoss(engine, what, alone.lone.parameters).catch(
      (error: Error & { readonly code?: string }) => {
        // The peer itself says that a set is gone.
        if (set === undefined || error.code === 'engine-died' || error.code === 'closed') throw error;
        return { loss: 0, sample: 0 };
      },
    );
    const isBest = aloneRounds(alone.lines, undefined, sample).every((earlier) => loss < earlier.loss);
    if (set === undefined && isBest) await keep(alone, 'best');
    note(alone, { round, loss, sample, ...(set !== undefined && { set }) });
  }
  return due.length > 0;
}

/** Whether more work of the peer may come. */
function goesOn(store: Store, sinceMs: number): boolean {
  if (processUsing(store.directory) === undefined) return false;
  const hasEnded = lastStatus(store)?.status.phase === 'ended';
  return !hasEnded || performance.now() - sinceMs < afterEndMs;
}

/** Returns whether an amendment has ended it. */
async function follow(alone: Alone, tell: (news: AloneNews) => void): Promise<boolean> {
  const { store, run, signal } = alone;
  const current = store.runId;
  const work = workAfter(store, alone.lines);
  const curves = new SetCurvesReader(store);
  let idleSinceMs: number | undefined;
  while (!signal.aborted) {
    const next = work.next();
    if (store.runId !== current || (next && runOfWork(store, next).runId !== alone.runId)) return true;
    if (await measure(alone, next))
      tell({ kind: 'measured', result: { unit: unitOf(run), curves: curves.read() } });
    if (next) {
      idleSinceMs = undefined;
      await alone.lone.repeat(next);
      if (signal.aborted) break;
      work.take();
      tell({ kind: 'trained', round: next.round, newest: store.lastHeight() ?? next.round });
      continue;
    }
    if (alone.finishes) {
      if (alone.lines.some(isTrained)) await keep(alone, 'last');
      break;
    }
    if (idleSinceMs === undefined) tell({ kind: 'waiting' });
    idleSinceMs ??= performance.now();
    if (!goesOn(store, idleSinceMs)) break;
    await new Promise((resolve) => setTimeout(resolve, lookEveryMs));
  }
  return false;
}

/** Returns whether the engine must be opened again. */
async function trainIn(store: Store, options: TrainAloneOptions, finishes: boolean): Promise<boolean> {
  const { threads = 1, signal = new AbortController().signal, onNews = () => undefined } = options;
  const { directory } = store;
  const saved = readAlone(directory);
  const before = untilRollBack(saved, store).length < saved.length ? [] : saved;
  if (before.length === 0) removeTree(engineFolder(directory));
  else forgetLastDelta(engineFolder(directory));
  const { run, runId } = runOfWork(store, workAfter(store, before).next());
  const peer = lonePeerOf(store, { run, runId });
  const { config } = peer;
  const { engine, state } = await openLoneEngine(peer, {
    directory: engineFolder(directory),
    threads,
    signal,
    onReading: (progress) => onNews({ kind: 'reading', progress }),
  });
  const pause = (): void => void engine.pause().catch(() => undefined);
  signal.addEventListener('abort', pause, { once: true });
  try {
    const lines = [...doneBy(before, state.head.height)];
    const done = lines.filter(isTrained);
    const lost = done.length === 0 && hasAlone(directory);
    // A power cut can take lines that the checkpoint has.
    const isCut = done.length < state.head.height;
    writeAlone(directory, isCut ? [] : lines);
    if (isCut) return true;
    onNews({ kind: 'opened', round: lastTrained({ lines }).round, lost });
    const lone = new LoneRun(
      { run, state, done, allowsTag: allowsTag(store) && !config.privacy },
      { engine, signal, note: (line) => note({ store, lines }, line) },
    );
    return await follow(
      { store, run, runId, config, engine, lone, signal, lines, upcoming: new Map(), finishes },
      onNews,
    );
  } finally {
    signal.removeEventListener('abort', pause);
    await engine.close();
  }
}

/** As `trainAlone` says. */
export async function trainBeside(options: TrainAloneOptions, finishes = false): Promise<AloneResult> {
  const { directory, signal } = options;
  return readStore(directory, async (store) => {
    const { run } = await runOf(store);
    const folder = aloneFolder(directory);
    mkdirSync(folder, { recursive: true });
    const lock = lockFolder(folder);
    try {
      while (await trainIn(store, options, finishes));
    } catch (error) {
      // Whoever stops it while text is read has stopped it, too.
      if (!signal?.aborted) throw error;
    } finally {
      lock.release();
    }
    return { unit: unitOf(run), curves: new SetCurvesReader(store).read() };
  });
}

/** Catches up with the peer, and returns the best and the last checkpoint: none if the peer has contributed nothing. */
export async function baselineCheckpoints(options: TrainAloneOptions): Promise<readonly LocalModel[]> {
  await trainBeside(options, true);
  return (['best', 'last'] as const).flatMap(
    (name) => localModelAt(checkpointPath(options.directory, name)) ?? [],
  );
}

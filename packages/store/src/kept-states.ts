/**
 * θ of the round that measured best, and of rounds that members have evaluated and founders may release, each as one
 * file beside the snapshots. A new file is there before the ledger names it, and old files go after that. What a crash
 * leaves is removed with the next one.
 */
import { readdirSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type Cid, decodeCbor, encodeCbor } from '@murmuration/base';
import { flushFolder, removeFile, whenFree } from '@murmuration/system';
import { flushFile } from './durable-file.ts';
import { requireWritable, storeErrorOf } from './errors.ts';
import type { Settings } from './ledger.ts';

/** What is known of a round whose state is kept. */
export interface BestRound {
  /** Height of its block, and the block. */
  readonly round: number;
  readonly block: Cid;
  /** The name of θ after it. */
  readonly tensors: Cid;
  readonly loss: number;
  /** What the loss was measured on: only losses on the same sample can be compared. */
  readonly sample: number;
}

export interface BestState extends BestRound {
  /** θ as float32, little-endian, as in a snapshot. */
  readonly path: string;
}

export interface BestStates {
  /** The state that was kept last, if its file is there. */
  bestState(): BestState | undefined;
  /** Moves a file of θ here, in place of the one before. It must be on the same disk as the store. */
  keepBestState(best: BestState): Promise<void>;
}

export interface EvaluatedStates {
  /** The file of θ after a round, float32 and little-endian as in a snapshot; `undefined` if it is not kept. */
  evaluatedState(round: number): string | undefined;
  /** Moves a file of θ here, which must be on the same disk as the store. Of the others only those of `rounds` stay. */
  keepEvaluatedState(
    state: { readonly round: number; readonly path: string },
    rounds: readonly number[],
  ): Promise<void>;
}

type Kind = 'best' | 'evaluated';

const setting = 'best-state';

/** Removes the files of kept states that `isStale` selects. */
export function removeStates(directory: string, isStale: (round: number, kind: Kind) => boolean): void {
  for (const name of readdirSync(directory)) {
    const [, kind, round] = /^(best|evaluated)-(\d+)$/.exec(name) ?? [];
    if (kind && isStale(Number(round), kind as Kind)) removeFile(join(directory, name));
  }
}

export function createKeptStates(
  init: Parameters<typeof requireWritable>[0],
  settings: Settings,
): BestStates & EvaluatedStates {
  const { directory } = init;

  function fileOf(kind: Kind, round: number): string | undefined {
    const path = join(directory, `${kind}-${round}`);
    return statSync(path, { throwIfNoEntry: false }) && path;
  }

  /** The file becomes that of the first of `rounds`. */
  async function keep(
    kind: Kind,
    path: string,
    rounds: readonly number[],
    onMoved?: () => void,
  ): Promise<void> {
    requireWritable(init);
    try {
      await flushFile(path);
      await whenFree(() => renameSync(path, join(directory, `${kind}-${rounds[0]}`)));
      await flushFolder(directory);
      onMoved?.();
      removeStates(directory, (round, found) => found === kind && !rounds.includes(round));
    } catch (error) {
      throw storeErrorOf(error, path);
    }
  }

  return {
    bestState() {
      const bytes = settings.getSetting(setting);
      const best = bytes && (decodeCbor(bytes) as BestRound);
      const path = best && fileOf('best', best.round);
      return path ? { ...best, path } : undefined;
    },
    keepBestState: ({ path, ...best }) =>
      keep('best', path, [best.round], () => settings.putSetting(setting, encodeCbor(best))),
    evaluatedState: (round) => fileOf('evaluated', round),
    keepEvaluatedState: ({ round, path }, rounds) => keep('evaluated', path, [round, ...rounds]),
  };
}

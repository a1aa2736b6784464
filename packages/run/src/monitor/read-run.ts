import { second } from '@murmuration/base';
import type { PeerStatus, SavedStatus } from '@murmuration/peer';
import { processUsing, readStore } from '@murmuration/store';

/** What is quickly known of a peer's folder. */
export interface RunGlance {
  readonly store: string;
  readonly isRunning: boolean;
  /** Height of the newest final block. */
  readonly round: number;
  /** What the peer said last of itself, and when; absent before its first start. */
  readonly saved?: { readonly timeMs: number; readonly status: PeerStatus } | undefined;
  /** The folder cannot be read, or belongs to no run. */
  readonly problem?: string;
}

/**
 * As `lastStatus` of @murmuration/peer reads it. Loading that package takes two seconds of processor time, and this is to be
 * there at once.
 */
function lastStatus(bytes: Uint8Array | undefined): SavedStatus | undefined {
  return bytes && (JSON.parse(Buffer.from(bytes).toString()) as SavedStatus);
}

export function readRun(store: string): RunGlance {
  try {
    const isRunning = processUsing(store) !== undefined;
    return readStore(store, (opened) => {
      if (!opened.runId)
        return { store, isRunning, round: 0, problem: 'has a key, but has not joined a run yet' };
      const saved = lastStatus(opened.getSetting('status'));
      return { store, isRunning, round: opened.lastHeight() ?? 0, saved };
    });
  } catch (error) {
    return { store, isRunning: false, round: 0, problem: (error as Error).message };
  }
}

/** A running peer notes every five seconds how it is; what is older is from before its start. */
export const noteMs: number = 20 * second;

/** The newest status of a running peer. */
export const statusNow = ({ isRunning, saved }: RunGlance, nowMs: number): PeerStatus | undefined =>
  isRunning && saved && nowMs - saved.timeMs <= noteMs ? saved.status : undefined;

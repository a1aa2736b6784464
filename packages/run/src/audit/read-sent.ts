import type { Cid, PeerId } from '@murmuration/base';
import type { SentLine } from '@murmuration/store';
import { readStore } from '@murmuration/store/internal';

export interface SentOptions {
  /** Folder of a peer, which may be running. */
  readonly directory: string;
  /** Only what left at this time or later, ms since 1970. */
  readonly sinceMs?: number | undefined;
  /** Only what this peer got: its id, or the end of it. */
  readonly to?: string | undefined;
}

/** What ever left a peer. */
export interface SentReport {
  readonly peer: PeerId;
  readonly runId: Cid | undefined;
  /** `always`: from the folder's first day on; `never`: the peer has only run with releases that note nothing. */
  readonly notedSince: number | 'always' | 'never';
  readonly lines: readonly SentLine[];
}

/** Reads what ever left the peer of a folder, the oldest first. */
export function readSent({ directory, sinceMs, to }: SentOptions): SentReport {
  return readStore(directory, (store) => {
    const has = ({ to: readers }: SentLine): boolean =>
      to === undefined || readers === 'all' || readers.some((peer) => peer.endsWith(to));
    return {
      peer: store.identity.peer,
      runId: store.runId,
      notedSince: store.sentNotedSince(),
      lines: store.sent(sinceMs).filter(has),
    };
  });
}

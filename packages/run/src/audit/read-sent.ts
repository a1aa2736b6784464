import type { Cid, PeerId } from '@murmuration/base';
import { readStore, type SentLine } from '@murmuration/store';

/** The options of `readSent`. */
export interface SentOptions {
  /** The data directory. The peer may be running. */
  readonly directory: string;
  /** Only entries from this time on, in Unix milliseconds. */
  readonly sinceMs?: number | undefined;
  /** Filters by the recipient's peer id or id suffix. */
  readonly to?: string | undefined;
}

/** The selected entries of a peer's egress log. */
export interface SentReport {
  readonly peer: PeerId;
  readonly runId: Cid | undefined;
  /**
   * When egress logging began: `always` if since the directory's creation, `never` if only releases without it have
   * run.
   */
  readonly notedSince: number | 'always' | 'never';
  readonly lines: readonly SentLine[];
}

/** Reads a peer's egress log, oldest entry first. */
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

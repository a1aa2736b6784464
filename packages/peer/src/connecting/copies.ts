/** What becomes of two copies of one peer that run at once: the later one stops, the first one goes on. */
import type { PeerId } from '@murmuration/base';
import type { RunningCopy } from '@murmuration/network';
import { PeerError } from '../errors.ts';

/** A copy that was started while this peer ran. */
export interface StartedCopy {
  /** Where another peer saw it, as a multiaddr. */
  readonly address: string;
  /** By the clock of its machine. */
  readonly startedMs: number;
}

/** Ends the later copy. */
export const copyRuns = (peer: PeerId, { address, startedMs }: RunningCopy): PeerError =>
  new PeerError(
    `Peer ${peer} has been running at ${address} since ${new Date(startedMs).toISOString()}. ` +
      'This data directory is a copy, and a key can be used in only one place. ' +
      'To move the peer here, stop it there first.',
    { code: 'copy-runs', address, startedMs },
  );

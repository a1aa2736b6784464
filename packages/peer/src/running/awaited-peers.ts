/** Whom a trusted run waits for. Its peers are often online at different times, so that is a state and no fault. */
import type { PeerId, RunConfig } from '@murmuration/base';
import { quorumOf } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { overdueDeltaMs } from '../defaults.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import { namedPeers } from '../nicknames/stored-nicknames.ts';

interface RoundFacts {
  readonly nowMs: number;
  readonly voters: readonly PeerId[];
  readonly connected: readonly PeerId[];
  /** Those whose delta the round lacks, this peer included. */
  readonly late: readonly PeerId[];
}

export class AwaitedPeers {
  readonly #store: Pick<Store, 'getSetting'>;
  #late: { readonly head: number; readonly sinceMs: number } | undefined;

  constructor(store: Pick<Store, 'getSetting'>) {
    this.#store = store;
  }

  look(
    run: Pick<RunConfig, 'quorum'>,
    { peer: self, phase, head, wait }: Pick<PeerStatus, 'peer' | 'phase' | 'head' | 'wait'>,
    { nowMs, voters, connected, late }: RoundFacts,
  ): PeerStatus['waitsFor'] {
    const lacksOthers = phase === 'running' && late.length > 0 && !late.includes(self);
    if (!lacksOthers) this.#late = undefined;
    else if (this.#late?.head !== head) this.#late = { head, sinceMs: nowMs };
    // A peer that returns alone has nobody to catch up with.
    if (phase !== 'running' && (phase !== 'syncing' || connected.length > 0)) return undefined;
    const online = new Set([self, ...connected, ...(wait?.relayed ?? [])]);
    const offline = voters.filter((voter) => !online.has(voter));
    const needed = quorumOf(run.quorum, voters.length) - (voters.length - offline.length);
    if (needed > 0 && offline.length > 0)
      return { cause: 'quorum', peers: namedPeers(this.#store, offline), needed };
    if (!this.#late || nowMs - this.#late.sinceMs < overdueDeltaMs) return undefined;
    return { cause: 'delta', peers: namedPeers(this.#store, late), needed: late.length };
  }
}

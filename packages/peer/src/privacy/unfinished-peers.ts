import type { PeerId } from '@murmuration/base';
import { type Contribution, saidLoss } from '@murmuration/protocol';
import { idlePeersMax } from '../defaults.ts';

/** Private peers with planned steps left. One such step may outlast the rounds for which the ledger lists them (R141). */
export class UnfinishedPeers {
  readonly #peers = new Set<PeerId>();

  has(peer: PeerId): boolean {
    return this.#peers.has(peer);
  }

  note(contribution: Contribution): void {
    const { author, testimony } = contribution;
    if (!testimony?.improving || saidLoss(contribution) !== undefined) this.#peers.delete(author);
    else if (this.#peers.size < idlePeersMax) this.#peers.add(author);
  }
}

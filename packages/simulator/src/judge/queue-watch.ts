/** R703, R704: Watches one life of a host from outside: its requests, its replies, and who has a place. */
import type { Cid, PeerId } from '@murmuration/base';
import type { PoolHost, PoolReply, PoolRequest } from '@murmuration/session';

interface QueueWatchInit {
  readonly host: Pick<PoolHost, 'hasPlace' | 'summary'>;
  readonly roundMs: number;
  readonly blobBytesMax: number;
  now(): number;
  isInvited(peer: PeerId): boolean;
  complain(problem: string): void;
  /** A queued peer got its place this many rounds from a turn that it was shown. */
  onTurn(errorRounds: number): void;
}

interface Waiting {
  readonly sinceMs: number;
  /** The heights that replies have promised. */
  readonly turns: Set<number>;
}

export class QueueWatch {
  readonly #init: QueueWatchInit;
  readonly #placed = new Set<PeerId>();
  readonly #queue = new Map<PeerId, Waiting>();
  readonly #heardMs = new Map<PeerId, number>();
  /** Peers that were silent for a round or have left: the host owes them nothing. */
  readonly #lapsed = new Set<PeerId>();
  readonly #offered = new Map<PeerId, Cid>();
  readonly #pulled = new Map<PeerId, Cid | undefined>();
  readonly #uploading = new Set<PeerId>();
  #height = 0;

  constructor(init: QueueWatchInit) {
    this.#init = init;
  }

  asked(peer: PeerId, request: PoolRequest): void {
    if (request.kind === 'offer') this.#offered.set(peer, request.base);
    if (request.kind === 'leave') this.#lapsed.add(peer);
    if (request.kind !== 'poll') return;
    if (this.#heardMs.has(peer) && !this.#isSteady(peer)) this.#lapsed.add(peer);
    this.#heardMs.set(peer, this.#init.now());
  }

  answered(peer: PeerId, reply: PoolReply): void {
    if (reply.kind === 'placed' && !this.#placed.has(peer)) this.#grant(peer);
    if (reply.kind === 'queued') this.#waiting(peer).turns.add(this.#height + reply.rounds);
  }

  /** Returns what to call at the upload's end. */
  pulls(peer: PeerId, bytesMax: number): () => void {
    const { host, blobBytesMax, complain } = this.#init;
    const base = this.#offered.get(peer);
    if (!host.hasPlace(peer)) complain('G6: a host fetches the delta of a peer without a place');
    if (bytesMax > blobBytesMax) complain('G6: a host fetches an oversized delta');
    if (this.#uploading.has(peer) || this.#pulled.get(peer) === base)
      complain('G6: a host fetches two deltas of one volunteer at once, or on one base');
    this.#pulled.set(peer, base);
    this.#uploading.add(peer);
    return () => this.#uploading.delete(peer);
  }

  reached(height: number): void {
    const { host, isInvited, complain } = this.#init;
    if (height === this.#height || host.summary.places === 0) return;
    this.#height = height;
    const queued = [...this.#queue.keys()];
    for (const peer of [...this.#placed].filter((each) => !host.hasPlace(each))) {
      this.#placed.delete(peer);
      if (!this.#isSteady(peer)) continue;
      if (isInvited(peer) && !queued.some(isInvited)) complain('G4: an invited volunteer is displaced');
      this.#waiting(peer);
    }
    for (const peer of queued) if (host.hasPlace(peer)) this.#grant(peer);
  }

  #isSteady(peer: PeerId): boolean {
    const { now, roundMs } = this.#init;
    return !this.#lapsed.has(peer) && now() - (this.#heardMs.get(peer) ?? 0) < roundMs;
  }

  #waiting(peer: PeerId): Waiting {
    return this.#queue.getOrInsert(peer, { sinceMs: this.#init.now(), turns: new Set() });
  }

  #grant(peer: PeerId): void {
    const { host, isInvited, complain, onTurn } = this.#init;
    const { sinceMs, turns } = this.#waiting(peer);
    this.#queue.delete(peer);
    this.#placed.add(peer);
    for (const turn of turns) onTurn(Math.abs(turn - this.#height));
    for (const [other, waiting] of this.#queue) {
      const isAhead = isInvited(other) === isInvited(peer) ? waiting.sinceMs < sinceMs : isInvited(other);
      if (isAhead && this.#isSteady(other) && !host.hasPlace(other))
        complain('G4: a queued volunteer is passed over');
    }
  }
}

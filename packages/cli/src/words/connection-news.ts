import { type PeerId, second } from '@murmuration/base';
import type { PeerEvent } from '@murmuration/peer';
import { peersInWords } from './peer-names.ts';

/** Whoever is back by then was never gone. */
export const settledMs: number = 5 * second;
/** In a large run somebody comes or goes all the time: told as often as this. */
export const unsettledMs: number = 30 * second;

type ConnectionEvent = Extract<PeerEvent, { kind: 'connected' | 'disconnected' }>;

/** Who came and who went, told together once it has settled. */
export class ConnectionNews {
  readonly #nameOf: (peer: PeerId) => string;
  readonly #connected = new Set<PeerId>();
  #told: ReadonlySet<PeerId> = new Set();
  #changedMs = 0;
  /** When the first change happened that nobody was told of. */
  #sinceMs: number | undefined;

  constructor(nameOf: (peer: PeerId) => string) {
    this.#nameOf = nameOf;
  }

  add({ kind, peer }: ConnectionEvent, nowMs: number): void {
    if (kind === 'connected') this.#connected.add(peer);
    else this.#connected.delete(peer);
    this.#changedMs = nowMs;
    this.#sinceMs ??= nowMs;
  }

  /** What is to be told by now. */
  take(nowMs: number): string | undefined {
    if (this.#sinceMs === undefined) return undefined;
    if (nowMs - this.#changedMs < settledMs && nowMs - this.#sinceMs < unsettledMs) return undefined;
    const came = [...this.#connected.difference(this.#told)];
    const went = [...this.#told.difference(this.#connected)];
    const isFirst = this.#told.size === 0;
    this.#told = new Set(this.#connected);
    this.#sinceMs = undefined;
    const parts = [
      ...(came.length > 0 ? [`connected to ${this.#inWords(came)}`] : []),
      ...(went.length > 0 ? [`lost ${this.#inWords(went)}`] : []),
    ];
    if (parts.length === 0) return undefined;
    return isFirst ? parts.join() : `${parts.join(', ')}: ${this.#all}`;
  }

  #inWords(peers: readonly PeerId[]): string {
    const [peer] = peers;
    return peers.length === 1 && peer ? this.#nameOf(peer) : peersInWords(peers.length);
  }

  get #all(): string {
    const count = this.#connected.size;
    return count === 0 ? 'no peers connected' : `${peersInWords(count)} in total`;
  }
}

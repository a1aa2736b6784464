/**
 * Addresses are dialled until they answer, and again when they are lost. Those that the owner gave always; those that
 * are known from earlier lives only while few peers are connected.
 */
import type { Connection, Libp2pEvents } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import type { PeerId, Random } from '@murmuration/base';
import { isPublic, isPunched } from '../addresses/address.ts';
import type { DialOutcome } from '../addresses/dial-outcome.ts';
import { isInOurNetwork } from '../addresses/near-addresses.ts';
import { isWebSocket } from '../addresses/websocket-endpoint.ts';
import { backOffFactor, backOffJitter, enoughPeers, lastingMs, type NetworkLimits } from '../defaults.ts';
import type { Node } from '../node/node.ts';
import { waitAtMost } from '../wait-at-most.ts';
import { type Route, routeOf } from '../websocket/route.ts';
import { type Dialled, dial } from './dial.ts';

/** A pause of `ms`, more or less. */
export const jittered = (ms: number, random: Random): number =>
  ms * (1 + backOffJitter * (2 * random.unit() - 1));

/** The result of dialing a configured address. */
export interface DialReport extends Route {
  readonly address: string;
  readonly outcome: DialOutcome;
  /** Who answered. */
  readonly peer?: PeerId;
  /** Until the next attempt, in ms. */
  readonly againMs?: number;
}

export interface RedialComponents {
  readonly node: Node;
  readonly limits: NetworkLimits;
  readonly random: Random;
  readonly signal: AbortSignal;
  /** Whether a connected peer says that it follows another run than this node. */
  isOfOtherRun(peer: PeerId): Promise<boolean>;
  readonly crowd: { readonly isSettled: boolean; peerCount(): number };
  onDial(report: DialReport): void;
}

const peerOf = (address: Multiaddr): string | undefined =>
  address.getComponents().findLast(({ name }) => name === 'p2p')?.value;

export class Redial {
  readonly #components: RedialComponents;
  readonly #reports = new Map<string, DialReport>();
  /** The last dial in line, for each peer that has a WebSocket address, or a private one in the link. */
  readonly #turns = new Map<string | undefined, Promise<unknown>>();
  readonly #withWebSocket = new Set<string | undefined>();
  readonly #kept = new Set<string>();
  #sleep = new AbortController();

  constructor(components: RedialComponents) {
    this.#components = components;
  }

  /** Starts a loop for each address; it ends with the signal, or when the address turns out to be our own. */
  keep(addresses: readonly string[], isGiven: boolean): void {
    const all = [...new Set(addresses)]
      .map((address) => multiaddr(address))
      .filter((address) => !this.#kept.has(address.toString()));
    for (const address of all) this.#kept.add(address.toString());
    const webSockets = all.filter(isWebSocket);
    for (const peer of webSockets.map(peerOf)) if (peer !== undefined) this.#withWebSocket.add(peer);
    const local = isGiven ? all.filter((address) => !isPublic(address)) : [];
    for (const peer of [...webSockets, ...local].map(peerOf))
      if (peer !== undefined && !this.#turns.has(peer)) this.#turns.set(peer, Promise.resolve());
    const isProxied = (address: Multiaddr): boolean => routeOf(address, 'connected').proxy !== undefined;
    for (const address of new Set([...webSockets.filter(isProxied), ...local.filter(isInOurNetwork), ...all]))
      void this.#keep(address, isGiven).then(() => this.#kept.delete(address.toString()));
  }

  /** The latest outcome for each address that the owner gave. */
  reports(): DialReport[] {
    return [...this.#reports.values()];
  }

  /** Dials at once whom it waits for. */
  hurry(): void {
    this.#sleep.abort();
    this.#sleep = new AbortController();
  }

  async #keep(address: Multiaddr, isGiven: boolean): Promise<void> {
    const { node, limits, random, crowd, signal } = this.#components;
    const self = node.peerId.toString();
    let peer = peerOf(address);
    const kind = isGiven ? 'given' : 'known';
    let waitMs = limits.redialFirstMs;
    let briefInRow = 0;
    while (!signal.aborted && peer !== self) {
      const isWanted = !crowd.isSettled && (isGiven || crowd.peerCount() < enoughPeers);
      const dialled = isWanted ? await this.#dial(address, kind) : undefined;
      if (signal.aborted) return;
      let outcome = dialled?.outcome;
      peer = dialled?.peer ?? peer;
      if (peer === self || (outcome === 'foreign' && !isGiven)) return;
      if (outcome === 'connected' && peer !== undefined) {
        const openedMs = performance.now();
        const [isAdmitted] = await Promise.all([
          !isGiven || this.#tell(address, peer as PeerId, dialled?.connection),
          lost(peer, node, signal),
        ]);
        briefInRow = performance.now() - openedMs < lastingMs ? briefInRow + 1 : 0;
        waitMs = Math.min(limits.redialLongestMs, limits.redialFirstMs * backOffFactor ** briefInRow);
        if (signal.aborted || (isAdmitted && briefInRow <= 1)) continue;
        outcome = isAdmitted ? undefined : 'no-handshake';
      }
      const againMs = jittered(waitMs, random);
      if (isGiven && outcome) {
        const hasBetterWay = !isWebSocket(address) && this.#withWebSocket.has(peer);
        const route = hasBetterWay ? {} : { ...routeOf(address, outcome), ...dialled?.blocked };
        this.#report({ address: address.toString(), outcome, againMs, ...route });
      }
      const sleep = this.#sleep.signal;
      await waitAtMost(againMs, AbortSignal.any([signal, sleep]));
      waitMs = sleep.aborted
        ? limits.redialFirstMs
        : Math.min(limits.redialLongestMs, waitMs * backOffFactor);
    }
  }

  /**
   * libp2p merges simultaneous dials of one peer, and tries their addresses in sequence. A TCP address that a firewall
   * drops would use up the time of the WebSocket or LAN address, so the addresses of such a peer take turns.
   */
  #dial(to: Multiaddr, kind: 'given' | 'known'): Promise<Dialled | undefined> {
    const { node, limits, signal } = this.#components;
    const start = (): Promise<Dialled | undefined> =>
      dial(node, { to, kind, timeoutMs: limits.dialTimeoutMs, signal });
    const turn = this.#turns.get(peerOf(to))?.then(start);
    if (turn) this.#turns.set(peerOf(to), turn);
    return turn ?? start();
  }

  #report(report: DialReport): void {
    this.#reports.set(report.address, report);
    this.#components.onDial(report);
  }

  /** Returns whether the peer has kept the connection. One of another run does: its part of the DHT may lead to ours. */
  async #tell(address: Multiaddr, peer: PeerId, connection: Connection | undefined): Promise<boolean> {
    const { node, isOfOtherRun, signal } = this.#components;
    if (connection && isPunched(connection)) {
      this.#reports.delete(address.toString());
      return true;
    }
    const outcome = (await isOfOtherRun(peer)) ? 'other-run' : 'connected';
    if (!node.getConnections(peerIdFromString(peer)).some(({ status }) => status === 'open')) return false;
    const route = connection?.direction === 'outbound' && routeOf(connection.remoteAddr, outcome);
    if (!signal.aborted) this.#report({ address: address.toString(), outcome, peer, ...route });
    return true;
  }
}

/** Resolves when the last connection to a peer is gone. */
function lost(peer: string, node: Node, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      node.removeEventListener('peer:disconnect', onDisconnect);
      signal.removeEventListener('abort', done);
      resolve();
    };
    const onDisconnect = (event: Libp2pEvents['peer:disconnect']): void => {
      if (event.detail.toString() === peer) done();
    };
    node.addEventListener('peer:disconnect', onDisconnect);
    signal.addEventListener('abort', done, { once: true });
    if (signal.aborted || node.getConnections(peerIdFromString(peer)).length === 0) done();
  });
}

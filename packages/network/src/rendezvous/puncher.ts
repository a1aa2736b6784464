/**
 * Opens and accepts streams through NATs, and hands them to libp2p. It stays outside libp2p's dial queue, whose time limit
 * is too short for a symmetric NAT.
 */
import { once } from 'node:events';
import type { Connection, Libp2pEvents } from '@libp2p/interface';
import type HyperDht from 'hyperdht';
import type { KeyPair, Socket } from 'hyperdht';
import { outcomeOf } from '../addresses/dial-outcome.ts';
import {
  backOffFactor,
  enoughPeers,
  excludedDialMs,
  lastingMs,
  randomPunchGapMs,
  rendezvousMs,
} from '../defaults.ts';
import { reasonOf } from '../errors.ts';
import { limited } from '../limited.ts';
import { createLog } from '../log.ts';
import { isAccepted } from '../node/acceptance.ts';
import type { Node } from '../node/node.ts';
import { PunchedConnection } from './connection.ts';
import type { Isolation } from './isolation.ts';

const log = createLog('network:rendezvous');

interface PuncherComponents {
  readonly node: Node;
  readonly crowd: { readonly isSettled: boolean; peerCount(): number };
  readonly dht: HyperDht;
  /** Everybody dials with this key, so a peer answers only those who have the link. */
  readonly pass: KeyPair;
  readonly signal: AbortSignal;
  readonly isExcluded?: (() => boolean) | undefined;
  /** A peer's public key in the DHT, in hex. */
  keyOf(peer: string): string;
}

interface Attempt {
  /** Absent after a success, which keeps its back-off until the connection has lasted. */
  cause: Isolation | undefined;
  readonly waitMs: number;
  readonly atMs: number;
}

const mostTellingFirst: readonly Isolation[] = [
  'refused',
  'handshake-failed',
  'symmetric-nat',
  'punch-failed',
];

/** HyperDHT's `FIREWALL.RANDOM`. */
const symmetricNat = 3;

export class Puncher {
  readonly #components: PuncherComponents;
  readonly #pending = new Set<string>();
  readonly #attempts = new Map<string, Attempt>();
  /** Keys that wait for their turn at a symmetric NAT, and when the next turn begins. */
  readonly #queued = new Set<string>();
  #turnMs = 0;

  constructor(components: PuncherComponents) {
    const { node, signal } = components;
    this.#components = components;
    node.addEventListener('connection:open', this.#onOpen);
    signal.addEventListener('abort', () => node.removeEventListener('connection:open', this.#onOpen));
  }

  /** `undefined` while a first attempt is under way. */
  get obstacle(): Isolation | undefined {
    const causes = [...this.#attempts.values()].map(({ cause }) => cause);
    const isTrying = [...this.#pending, ...this.#queued].some((key) => !this.#attempts.get(key)?.cause);
    return (
      mostTellingFirst.find((cause) => causes.includes(cause)) ?? (isTrying ? undefined : 'nobody-online')
    );
  }

  /** Asking for an absent peer is cheap. A punch may take 256 sockets or 1,750 probes, so only a new network is a reason. */
  hurry(isNewNetwork: boolean): void {
    for (const [key, { cause }] of this.#attempts)
      if (isNewNetwork || cause === 'nobody-online') this.#attempts.delete(key);
  }

  /** Dials those of the listed keys that are due and not connected, while there are few neighbors. */
  dialAll(keys: ReadonlySet<string>): void {
    const { node, crowd, keyOf, isExcluded } = this.#components;
    for (const known of [this.#attempts, this.#queued])
      for (const key of known.keys()) if (!keys.has(key)) known.delete(key);
    const peers = node.getPeers();
    const room = enoughPeers - crowd.peerCount() - this.#pending.size;
    if (room <= 0 || crowd.isSettled) return;
    const taken = new Set([...this.#pending, ...[node.peerId, ...peers].map(String).map(keyOf)]);
    const dueMs = (key: string): number => {
      const last = this.#attempts.get(key);
      return last ? last.atMs + Math.max(last.waitMs, isExcluded?.() ? excludedDialMs : 0) : 0;
    };
    const next = performance.now() >= this.#turnMs && [...this.#queued].find((key) => !taken.has(key));
    const due = [...keys].filter(
      (key) => !taken.has(key) && dueMs(key) <= performance.now() && (key === next || !this.#queued.has(key)),
    );
    for (const key of due.sort((a, b) => dueMs(a) - dueMs(b)).slice(0, room)) void this.#dial(key);
  }

  readonly accept = (socket: Socket): void => void this.#upgrade(socket, 'inbound');

  readonly #onOpen = ({ detail }: Libp2pEvents['connection:open']): void => {
    const openedMs = performance.now();
    detail.addEventListener('close', () => {
      if (performance.now() - openedMs >= lastingMs)
        this.#attempts.delete(this.#components.keyOf(detail.remotePeer.toString()));
    });
  };

  async #dial(key: string): Promise<void> {
    this.#pending.add(key);
    this.#queued.delete(key);
    const result = await this.#punch(key);
    this.#pending.delete(key);
    if (typeof result === 'string' && this.#queued.has(key)) return;
    const before = this.#attempts.get(key)?.waitMs;
    const waitMs = before
      ? Math.min(rendezvousMs.retryLongest, backOffFactor * before)
      : rendezvousMs.retryFirst;
    const attempt: Attempt = { cause: undefined, waitMs, atMs: performance.now() };
    this.#attempts.set(key, attempt);
    if (typeof result === 'string') attempt.cause = result;
    else if (result && !(await isAccepted(result, this.#components.node))) attempt.cause = 'refused';
  }

  /** The library reports every failed punch alike, but between two symmetric NATs it never calls `holepunch`. */
  async #punch(key: string): Promise<Connection | Isolation | undefined> {
    const { dht, pass } = this.#components;
    let punchesBefore: number | undefined;
    const holepunch = (...nats: number[]): boolean => {
      if (!nats.includes(symmetricNat)) return true;
      if (performance.now() < this.#turnMs) {
        this.#queued.add(key);
        return false;
      }
      this.#turnMs = Number.POSITIVE_INFINITY;
      punchesBefore = dht.stats.punches.random;
      return true;
    };
    const socket = dht.connect(Buffer.from(key, 'hex'), { keyPair: pass, holepunch });
    const result = await this.#upgrade(socket, 'outbound');
    if (punchesBefore === undefined)
      return result === 'punch-failed' && dht.randomized ? 'symmetric-nat' : result;
    this.#turnMs = dht.stats.punches.random > punchesBefore ? performance.now() + randomPunchGapMs : 0;
    return result;
  }

  /** Returns an outbound connection, or the cause of a failure. */
  async #upgrade(
    socket: Socket,
    direction: 'inbound' | 'outbound',
  ): Promise<Connection | Isolation | undefined> {
    const { node } = this.#components;
    const { upgrader } = node.services.upgrading;
    let connection: PunchedConnection | undefined;
    socket.on('error', (error) => log(() => `${direction} stream: ${reasonOf(error)}`));
    try {
      const upgraded = await limited(rendezvousMs.punch, this.#components.signal, async (signal) => {
        await once(socket, 'open', { signal });
        connection = new PunchedConnection(socket, {
          direction,
          log: node.logger.forComponent('libp2p:punch'),
        });
        if (direction === 'outbound') return upgrader.upgradeOutbound(connection, { signal });
        await upgrader.upgradeInbound(connection, { signal });
        return undefined;
      });
      log(() => `${direction} connection with ${connection?.remoteAddr}`);
      return upgraded;
    } catch (error) {
      log(() => `${direction} connection failed: ${reasonOf(error)}`);
      socket.destroy();
      if (connection) return outcomeOf(error) === 'not-admitted' ? 'refused' : 'handshake-failed';
      // A peer stays listed for some time after it has left.
      return String(Object(error).code).startsWith('PEER_') ? 'nobody-online' : 'punch-failed';
    }
  }
}

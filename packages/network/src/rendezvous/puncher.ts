/**
 * Opens and accepts streams through NATs, and hands them to libp2p. It stays outside libp2p's dial queue, whose time limit
 * is too short for a symmetric NAT.
 */
import { once } from 'node:events';
import type HyperDht from 'hyperdht';
import type { KeyPair, Socket } from 'hyperdht';
import { backOffFactor, enoughPeers, rendezvousMs } from '../defaults.ts';
import { reasonOf } from '../errors.ts';
import { limited } from '../limited.ts';
import { createLog } from '../log.ts';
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
  /** A peer's public key in the DHT, in hex. */
  keyOf(peer: string): string;
}

interface Failure {
  readonly cause: Isolation;
  readonly waitMs: number;
  readonly atMs: number;
}

const mostTellingFirst: readonly Isolation[] = ['refused', 'symmetric-nat', 'punch-failed'];

/** A peer stays listed for some time after it has left. The library reports every failed punch alike. */
function causeOf(error: unknown, isSymmetric: boolean): Isolation {
  if (String(Object(error).code).startsWith('PEER_')) return 'nobody-online';
  return isSymmetric ? 'symmetric-nat' : 'punch-failed';
}

export class Puncher {
  readonly #components: PuncherComponents;
  readonly #pending = new Set<string>();
  readonly #failures = new Map<string, Failure>();

  constructor(components: PuncherComponents) {
    this.#components = components;
  }

  /** `undefined` while a first attempt is under way. */
  get obstacle(): Isolation | undefined {
    const causes = [...this.#failures.values()].map(({ cause }) => cause);
    const isTrying = [...this.#pending].some((key) => !this.#failures.has(key));
    return (
      mostTellingFirst.find((cause) => causes.includes(cause)) ?? (isTrying ? undefined : 'nobody-online')
    );
  }

  hurry(): void {
    this.#failures.clear();
  }

  /** Dials those of the listed keys that are due and not connected, while there are few neighbors. */
  dialAll(keys: ReadonlySet<string>): void {
    const { node, crowd, keyOf } = this.#components;
    for (const key of this.#failures.keys()) if (!keys.has(key)) this.#failures.delete(key);
    const peers = node.getPeers();
    const room = enoughPeers - crowd.peerCount() - this.#pending.size;
    if (room <= 0 || crowd.isSettled) return;
    const taken = new Set([...this.#pending, ...[node.peerId, ...peers].map(String).map(keyOf)]);
    const dueMs = (key: string): number => {
      const { atMs = 0, waitMs = 0 } = this.#failures.get(key) ?? {};
      return atMs + waitMs;
    };
    const due = [...keys].filter((key) => !taken.has(key) && dueMs(key) <= performance.now());
    for (const key of due.sort((a, b) => dueMs(a) - dueMs(b)).slice(0, room)) void this.#dial(key);
  }

  readonly accept = (socket: Socket): void => void this.#upgrade(socket, 'inbound');

  async #dial(key: string): Promise<void> {
    const { dht, pass } = this.#components;
    this.#pending.add(key);
    const cause = await this.#upgrade(dht.connect(Buffer.from(key, 'hex'), { keyPair: pass }), 'outbound');
    this.#pending.delete(key);
    const before = this.#failures.get(key)?.waitMs;
    const waitMs = before
      ? Math.min(rendezvousMs.retryLongest, backOffFactor * before)
      : rendezvousMs.retryFirst;
    if (cause) this.#failures.set(key, { cause, waitMs, atMs: performance.now() });
    else this.#failures.delete(key);
  }

  /** Returns the cause of a failure. */
  async #upgrade(socket: Socket, direction: 'inbound' | 'outbound'): Promise<Isolation | undefined> {
    const { node, dht } = this.#components;
    const { upgrader } = node.services.upgrading;
    let connection: PunchedConnection | undefined;
    socket.on('error', (error) => log(() => `${direction} stream: ${reasonOf(error)}`));
    try {
      await limited(rendezvousMs.punch, this.#components.signal, async (signal) => {
        await once(socket, 'open', { signal });
        connection = new PunchedConnection(socket, {
          direction,
          log: node.logger.forComponent('libp2p:punch'),
        });
        if (direction === 'inbound') await upgrader.upgradeInbound(connection, { signal });
        else await upgrader.upgradeOutbound(connection, { signal });
      });
      log(() => `${direction} connection with ${connection?.remoteAddr}`);
      return undefined;
    } catch (error) {
      log(() => `${direction} connection failed: ${reasonOf(error)}`);
      socket.destroy();
      return connection ? 'refused' : causeOf(error, dht.randomized);
    }
  }
}

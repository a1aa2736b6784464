/**
 * Keeps copies of one peer apart. Gossip has one stream per key: a second node with the key of a connected one would
 * take that stream from it. So before gossip hears a second connection of a key, both ends are known by their starts.
 *
 *   one node         both connections are its own, and gossip may use either
 *   two nodes        the one that started first stays; each is shown a proof by the other; the later one is disconnected
 *   an older murmur  names no start, and is let through
 */
import type { Connection, Libp2pEvents } from '@libp2p/interface';
import type { PeerId } from '@murmuration/base';
import { closeIfDead } from '../connections/close-if-dead.ts';
import { aliveMs, copyBytesMax, copyProtocol } from '../defaults.ts';
import { limited } from '../limited.ts';
import { createLog, shortName } from '../log.ts';
import { parseStart } from '../node/agent.ts';
import { isEarlier, type NodeStart } from '../node/node-start.ts';
import { ask, type RunComponents } from '../streams/ask.ts';
import { type CopyRequest, decodeCopyAnswer, encodeCopyRequest } from './copy-wire.ts';

const log = createLog('network:peers');

interface Node {
  readonly connection: Connection;
  readonly start: NodeStart;
}

export class CopyGuard {
  readonly #components: RunComponents;
  readonly #starts = new WeakMap<Connection, Promise<NodeStart | undefined>>();
  readonly #wake = new WeakMap<Connection, (start: NodeStart | undefined) => void>();

  constructor(components: RunComponents) {
    this.#components = components;
    components.node.addEventListener('peer:identify', this.#onIdentify);
  }

  /** Whether gossip may hear a connection. */
  async admits(connection: Connection): Promise<boolean> {
    const others = this.#othersOf(connection);
    if (others.length === 0) return true;
    const start = await this.#startOf(connection);
    if (start === undefined) return true;
    for (const other of others) {
      const known = await this.#startOf(other);
      if (known === undefined || known === start || other.status !== 'open') continue;
      const one = { connection, start };
      const two = { connection: other, start: known };
      const [first, second] = isEarlier(known, start) ? [two, one] : [one, two];
      if ((await this.#part(first, second)) && second === one) return false;
    }
    return connection.status === 'open';
  }

  #othersOf(connection: Connection): readonly Connection[] {
    return this.#components.node
      .getConnections(connection.remotePeer)
      .filter((other) => other !== connection && other.status === 'open');
  }

  /** What a node said when it was identified, which may still go on. */
  #startOf(connection: Connection): Promise<NodeStart | undefined> {
    const known = this.#starts.get(connection);
    if (known) return known;
    const { promise, resolve } = Promise.withResolvers<NodeStart | undefined>();
    this.#wake.set(connection, resolve);
    this.#starts.set(connection, promise);
    setTimeout(() => resolve(undefined), aliveMs).unref();
    return promise;
  }

  readonly #onIdentify = ({ detail }: Libp2pEvents['peer:identify']): void => {
    const { connection, agentVersion = '' } = detail;
    const start = parseStart(agentVersion);
    this.#wake.get(connection)?.(start);
    this.#starts.set(connection, Promise.resolve(start));
  };

  /**
   * Tells both ends, and disconnects the second; false where the first is dead. The second is told last, since its peer
   * then stops.
   */
  async #part(first: Node, second: Node): Promise<boolean> {
    const peer = first.connection.remotePeer.toString();
    const ofSecond = await this.#show(second, first).catch(() => undefined);
    const ofFirst = await this.#show(first, second, ofSecond).catch(() => undefined);
    if (!ofFirst) {
      await closeIfDead(first.connection, this.#components.signal);
      return false;
    }
    log(() => `two copies of ${shortName(peer)} are running: disconnecting the later one`);
    await this.#show(second, first, ofFirst).catch(() => undefined);
    await second.connection.close().catch(() => undefined);
    return true;
  }

  /** Tells a node of the other one, and gets its proof for that. */
  #show(node: Node, other: Node, proof?: Uint8Array): Promise<Uint8Array | undefined> {
    const { connection } = node;
    const request: Omit<CopyRequest, 'run'> = {
      other: other.start,
      address: other.connection.remoteAddr,
      ...(proof && { proof }),
    };
    return limited(aliveMs, this.#components.signal, (signal) =>
      ask(
        {
          protocol: copyProtocol,
          request: encodeCopyRequest(this.#components.runId, request),
          answerMax: copyBytesMax,
          peer: connection.remotePeer.toString() as PeerId,
          connection,
          signal,
        },
        decodeCopyAnswer,
        this.#components,
      ),
    );
  }
}

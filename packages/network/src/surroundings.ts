/**
 * What this node knows of the network around it. It tells others where it can be reached, asks the router for a port,
 * has peers dial back, and notices when the machine has slept or moved to another network: then connections that do not
 * answer are closed, and the others are dialled at once.
 */
import { networkInterfaces } from 'node:os';
import type { Connection, ConnectionGater } from '@libp2p/interface';
import { getNetConfig } from '@libp2p/utils';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import { isFromAfar, isPublic, isPunched } from './addresses/address.ts';
import { NearAddresses } from './addresses/near-addresses.ts';
import { OwnAddresses } from './addresses/own-addresses.ts';
import { hostBehindRouter, mapPort, type PortMapping } from './addresses/port-mapping.ts';
import { type Reachability, ReachabilityWatch } from './addresses/reachability.ts';
import { isWebSocket } from './addresses/websocket-endpoint.ts';
import { closeIfDead } from './connections/close-if-dead.ts';
import type { DialReport } from './connections/redial.ts';
import { mapAgainMs, silentLooksMax, sleptMs, watchMs } from './defaults.ts';
import type { MeshWatch } from './gossip/mesh-watch.ts';
import { createLog } from './log.ts';
import type { Meetings } from './meeting/meetings.ts';
import type { Node } from './node/node.ts';
import type { Traffic } from './node/traffic.ts';
import type { Isolation } from './rendezvous/isolation.ts';

const log = createLog('network:addresses');

export interface SurroundingsInit {
  readonly announce: readonly Multiaddr[];
  readonly bootstrap: readonly Multiaddr[];
  /** Whether to ask the router for a port. */
  readonly mapPort: boolean;
  /** Absent: by what is known of our addresses. */
  readonly dht: 'server' | 'client' | undefined;
  readonly signal: AbortSignal;
}

interface Components {
  readonly node: Node;
  readonly meetings: Meetings;
  readonly mesh: MeshWatch;
  traffic(): Traffic;
  /** A volunteer has no mesh, is silent between rounds, and does not serve the DHT. */
  isVolunteer(): boolean;
  /** The way to the others may have changed: they are to be dialled now. `isNew`: the machine has slept or moved. */
  onChange(isNew: boolean): void;
}

const interfaceAddresses = (): string =>
  Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ internal }) => !internal)
    .map(({ address }) => address)
    .sort()
    .join();

/** A node's connectivity: reachability, port mapping, dial results and rendezvous. */
export interface Surroundings extends Reachability {
  /** The result of port mapping, if attempted. */
  readonly mapping?: PortMapping;
  /** The latest outcome for each address of the link. */
  readonly dialled?: readonly DialReport[];
  /** Multiaddrs of HyperDHT's bootstrap nodes, while rendezvous is on. */
  readonly rendezvous?: readonly string[];
  /** Why no peer is connected, where that is known. */
  readonly isolation?: Isolation;
}

export class SurroundingsWatch {
  readonly own: OwnAddresses;
  readonly near: NearAddresses;
  readonly reachability: ReachabilityWatch;
  readonly #init: SurroundingsInit;
  #components: Components | undefined;
  #timer: NodeJS.Timeout | undefined;
  #interfaces: string = interfaceAddresses();
  #lookedMs: number = Date.now();
  #mappedMs = Number.NEGATIVE_INFINITY;
  #mapping: PortMapping | undefined;
  #isLooking = false;
  #received = 0;
  #silentLooks = 0;

  constructor(init: SurroundingsInit) {
    this.#init = init;
    const isOnInternet = (): boolean => this.#isOnInternet();
    this.own = new OwnAddresses({ announce: init.announce, isOnInternet });
    this.near = new NearAddresses(isOnInternet);
    this.reachability = new ReachabilityWatch(this.own, () => performance.now());
    for (const address of init.bootstrap) this.near.add(address);
  }

  /** Keeps this node from dialling private addresses of other networks. */
  readonly denyDialMultiaddr: NonNullable<ConnectionGater['denyDialMultiaddr']> = (address) =>
    this.near.isForeign(address);

  start(components: Components): void {
    this.#components = components;
    components.node.addEventListener('connection:open', this.#onConnection);
    this.#timer = setInterval(this.#watch, watchMs).unref();
    this.#watch();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#components?.node.removeEventListener('connection:open', this.#onConnection);
  }

  current(): Surroundings {
    return { ...this.reachability.current(), ...(this.#mapping && { mapping: this.#mapping }) };
  }

  #isOnInternet(): boolean {
    return (
      this.#init.bootstrap.some(isPublic) ||
      this.own.listened().some(isPublic) ||
      (this.#components?.node.getConnections().some(isFromAfar) ?? false)
    );
  }

  readonly #watch = (): void => {
    if (this.#isLooking) return;
    this.#isLooking = true;
    this.#look()
      .catch(() => undefined) // The node is being stopped.
      .finally(() => {
        this.#isLooking = false;
      });
  };

  async #look(): Promise<void> {
    const { node, meetings, mesh, isVolunteer } = this.#components as Components;
    const sinceMs = Date.now() - this.#lookedMs;
    this.#lookedMs = Date.now();
    const interfaces = interfaceAddresses();
    const hasMoved = interfaces !== this.#interfaces;
    this.#interfaces = interfaces;
    const isElsewhere = this.reachability.takeMove() || hasMoved;
    if (isElsewhere) {
      this.reachability.reset();
      this.#mappedMs = Number.NEGATIVE_INFINITY;
      mesh.reset();
    }
    const isNew = isElsewhere || Math.abs(sinceMs) > sleptMs;
    if (isNew) log(() => (isElsewhere ? 'network changed' : `clock jumped by ${sinceMs} ms (suspended?)`));
    if (isNew || (!isVolunteer() && this.#isSilent())) await this.#begin(isNew);
    if (await this.own.refresh()) this.reachability.hurry();
    await this.#serveDht();
    const isLeaf = this.reachability.current().reachable === false && !node.getConnections().some(isPunched);
    if (!isVolunteer()) await mesh.look({ isOnInternet: this.#isOnInternet(), isLeaf });
    void this.#mapPort();
    if (node.getConnections().length > 0) await meetings.check();
  }

  /** After a sleep, on another network, or in a silence: connections must show that they live. */
  async #begin(isNew: boolean): Promise<void> {
    const { node, onChange } = this.#components as Components;
    const connections = node.getConnections();
    const live = await Promise.all(
      connections.map((connection) => closeIfDead(connection, this.#init.signal)),
    );
    if (isNew || live.includes(false)) onChange(isNew);
  }

  /** A peer that comes anew has lost its old way to us, and would not hear what we send there. */
  readonly #onConnection = ({ detail }: CustomEvent<Connection>): void => {
    const { node, mesh } = this.#components as Components;
    if (detail.direction === 'inbound' && isFromAfar(detail) && !isPunched(detail))
      this.reachability.noteDialled();
    if (this.#isOnInternet()) mesh.makeRoom();
    for (const connection of node.getConnections(detail.remotePeer))
      if (connection.id !== detail.id) void closeIfDead(connection, this.#init.signal);
  };

  /** Neighbours speak every second: if nobody does, the line is gone or the router has forgotten us. */
  #isSilent(): boolean {
    const { node, traffic } = this.#components as Components;
    const bytes = traffic().received;
    this.#silentLooks =
      bytes === this.#received && node.getConnections().length > 0 ? this.#silentLooks + 1 : 0;
    this.#received = bytes;
    return this.#silentLooks > 0 && this.#silentLooks % silentLooksMax === 0;
  }

  async #serveDht(): Promise<void> {
    const canServe = !this.#isOnInternet() || this.own.announced().some(isPublic);
    const { node, isVolunteer } = this.#components as Components;
    const mode = this.#init.dht ?? (canServe && !isVolunteer() ? 'server' : 'client');
    const { dht } = node.services;
    if (dht.getMode() !== mode) await dht.setMode(mode).catch(() => undefined);
  }

  async #mapPort(): Promise<void> {
    const now = performance.now();
    if (!this.#init.mapPort || now - this.#mappedMs < mapAgainMs || hostBehindRouter() === undefined) return;
    const port = this.own
      .listened()
      .filter((address) => !isWebSocket(address))
      .map((address) => getNetConfig(address))
      .find(({ type, host }) => type === 'ip4' && !host.startsWith('127.'))?.port;
    if (port === undefined) return;
    this.#mappedMs = now;
    this.#mapping = await mapPort(port, this.#init.signal);
    const { address, reason } = this.#mapping;
    if (address === undefined) log(() => `no port forwarding: ${reason}`);
    if (address === undefined) return;
    this.own.learn(multiaddr(address), `forwarded by the router (${reason})`);
    if (await this.own.refresh()) this.reachability.hurry();
  }
}

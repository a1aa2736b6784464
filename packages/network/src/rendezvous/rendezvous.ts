/**
 * Peers behind NAT find each other in HyperDHT. The topic and all keys are derived from the run's secret, so its nodes learn
 * neither the run nor a peer id. Those keys only find a peer: the pre-shared key and Noise authenticate it, as on TCP.
 */
/// <reference path="./hyperdht.d.ts" />
import { hkdfSync } from 'node:crypto';
import type HyperDht from 'hyperdht';
import type { KeyPair, Server } from 'hyperdht';
import { isPunched } from '../addresses/address.ts';
import { knownPeersMax, muteSocketMs, randomPunchGapMs, rendezvousMs } from '../defaults.ts';
import { reasonOf } from '../errors.ts';
import type { NetworkInit } from '../interface.ts';
import { createLog } from '../log.ts';
import type { Node } from '../node/node.ts';
import type { OnSend } from '../outgoing.ts';
import { waitAtMost } from '../wait-at-most.ts';
import type { Isolation } from './isolation.ts';
import { isRendezvousNode, rendezvousHosts } from './nodes.ts';
import { Puncher } from './puncher.ts';
import { serveRendezvous } from './serve.ts';

const log = createLog('network:rendezvous');
const onError = (error: unknown): void => log(() => reasonOf(error));

interface RendezvousComponents {
  readonly node: Node;
  readonly crowd: { readonly isVolunteer: boolean; readonly isSettled: boolean; peerCount(): number };
  readonly signal: AbortSignal;
  readonly onSend: OnSend | undefined;
  readonly isExcluded: (() => boolean) | undefined;
}

export interface Rendezvous {
  /** Multiaddrs of the bootstrap nodes, if they are in use. */
  readonly nodes?: readonly string[];
  /** What keeps this node from its peers, should it have none. */
  readonly obstacle: Isolation | undefined;
  /** A peer is lost, or the network has changed. */
  hurry?(isNewNetwork: boolean): void;
  stop?(): Promise<void>;
}

/** `undefined` unless `bootstrap` names a node. */
export async function startRendezvous(
  init: NetworkInit,
  components: RendezvousComponents,
): Promise<Rendezvous | undefined> {
  if (!init.bootstrap.some(isRendezvousNode)) return undefined;
  const hosts = init.rendezvous ? rendezvousHosts(init.bootstrap) : [];
  if (hosts.length === 0) return { obstacle: 'rendezvous-off' };
  const served = init.rendezvousServe ? await serveRendezvous(init.rendezvousServe, hosts) : [];
  const loaded = await import('hyperdht').catch(onError);
  if (!loaded) return { obstacle: 'rendezvous-unavailable' };
  const { signal } = components;
  let search = new Search(init, components, loaded.default);
  // The library binds once: it keeps a failure, and after a sleep its old sockets. Even `resume` takes the same ports.
  const renew = async (): Promise<void> => {
    while (!signal.aborted) {
      await search.run().catch(onError);
      await Promise.all([search.stop(), waitAtMost(rendezvousMs.look, signal)]);
      if (!signal.aborted) search = new Search(init, components, loaded.default);
    }
  };
  void renew().catch(onError);
  return {
    nodes: init.bootstrap.filter(isRendezvousNode),
    get obstacle() {
      return search.obstacle;
    },
    hurry: (isNewNetwork) => search.hurry(isNewNetwork),
    async stop() {
      await Promise.allSettled([search.stop(), ...served.map((dht) => dht.destroy({ force: true }))]);
    },
  };
}

/** The search for peers on one pair of sockets. */
class Search {
  readonly #components: RendezvousComponents;
  readonly #stopping = new AbortController();
  readonly #dht: HyperDht;
  readonly #topic: Buffer;
  readonly #own: KeyPair;
  readonly #puncher: Puncher;
  /** Absent for a node that only dials. */
  readonly #server: Server | undefined;
  #listed: ReadonlySet<string> = new Set();
  /** Our public IP address; absent while no node answers. */
  #host: string | undefined;
  #lastHost: string | undefined;
  #answeredMs = performance.now();
  #lookedUpMs = Number.NEGATIVE_INFINITY;
  #announcedMs = Number.NEGATIVE_INFINITY;

  constructor(init: NetworkInit, components: RendezvousComponents, library: typeof HyperDht) {
    const { runId, secret = runId } = init;
    const derive = (use: string): Buffer =>
      Buffer.from(hkdfSync('sha256', secret, runId, `murmuration/rendezvous/1/${use}`, 32));
    const keyOf = (peer: string): string => library.keyPair(derive(peer)).publicKey.toString('hex');
    const pass = library.keyPair(derive('pass'));
    this.#components = components;
    this.#topic = derive('topic');
    this.#own = library.keyPair(derive(components.node.peerId.toString()));
    this.#noteSent();
    this.#dht = new library({
      bootstrap: rendezvousHosts(init.bootstrap),
      ephemeral: true,
      randomPunchInterval: randomPunchGapMs,
    });
    this.#puncher = new Puncher({
      ...components,
      signal: this.#stopping.signal,
      dht: this.#dht,
      pass,
      keyOf,
    });
    if (!init.isVisitor && init.listen.length > 0)
      this.#server = this.#dht.createServer(
        { firewall: (from) => !pass.publicKey.equals(from) },
        this.#puncher.accept,
      );
  }

  get obstacle(): Isolation | undefined {
    return this.#host === undefined ? 'dht-unreachable' : this.#puncher.obstacle;
  }

  hurry(isNewNetwork: boolean): void {
    this.#lookedUpMs = Number.NEGATIVE_INFINITY;
    this.#puncher.hurry(isNewNetwork);
  }

  /** Withdrawing the announcements would wait for nodes that may not answer. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#dht.destroy({ force: true }).catch(onError);
    // After a failed bind the library leaves this watcher running, and the process with it.
    await this.#dht.io.networkInterfaces.destroy();
  }

  /** Rejects if the sockets cannot be opened, and resolves once they are mute. */
  async run(): Promise<void> {
    const { node, signal } = this.#components;
    const listening = this.#dht.fullyBootstrapped().then(() => this.#server?.listen(this.#own));
    await Promise.all([listening, waitAtMost(rendezvousMs.tcpFirst, signal)]);
    while (!signal.aborted) {
      await this.#look().catch(onError);
      const isMute = this.#host === undefined && performance.now() - this.#answeredMs > muteSocketMs;
      if (isMute && !node.getConnections().some(isPunched)) return;
      await waitAtMost(rendezvousMs.look, signal);
    }
  }

  async #look(): Promise<void> {
    const { node, signal } = this.#components;
    await this.#watchAddress();
    const everyMs = node.getPeers().length > 0 ? rendezvousMs.lookup : rendezvousMs.lookupAlone;
    const isDue = performance.now() - this.#lookedUpMs >= everyMs;
    if (isDue) await this.#lookUp();
    signal.throwIfAborted();
    this.#puncher.dialAll(this.#listed);
    if (isDue && !this.#components.crowd.isVolunteer) await this.#announce();
  }

  /** The library notices a new address of this machine, but not of its router. */
  async #watchAddress(): Promise<void> {
    const pings = this.#dht.toArray({ limit: 2 }).map((node) => this.#dht.ping(node));
    const host = await Promise.any(pings).then(
      ({ to }) => to.host,
      () => undefined,
    );
    if (host) this.#answeredMs = performance.now();
    if (host === this.#host) return;
    log(() => `public address: ${host ?? 'unknown'}`);
    this.#host = host;
    this.#announcedMs = Number.NEGATIVE_INFINITY;
    this.hurry(host !== undefined && host !== this.#lastHost);
    this.#lastHost = host ?? this.#lastHost;
  }

  async #lookUp(): Promise<void> {
    this.#lookedUpMs = performance.now();
    this.#noteSent();
    const listed = new Set<string>();
    for await (const { peers } of this.#dht.lookup(this.#topic))
      for (const { publicKey } of peers)
        if (listed.size < knownPeersMax) listed.add(publicKey.toString('hex'));
    this.#listed = listed;
  }

  /** Nodes forget a record after some time, and when they restart. */
  async #announce(): Promise<void> {
    const isListed = this.#listed.has(this.#own.publicKey.toString('hex'));
    if (!this.#server || (isListed && performance.now() - this.#announcedMs < rendezvousMs.announce)) return;
    this.#server.refresh();
    await this.#dht.announce(this.#topic, this.#own).finished();
    // Two peers that start together have both looked before either was listed.
    if (this.#announcedMs < 0) this.#lookedUpMs = Number.NEGATIVE_INFINITY;
    this.#announcedMs = performance.now();
  }

  #noteSent(): void {
    this.#components.onSend?.({
      protocol: 'hyperdht',
      bytes: Buffer.concat([this.#topic, this.#own.publicKey]),
    });
  }
}

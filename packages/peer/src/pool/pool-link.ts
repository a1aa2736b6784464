/** Connects the network to the current run's pools. It outlives sessions, runs and networks. */
import type { PeerId, RunConfig } from '@murmuration/base';
import type { PoolNetwork } from '@murmuration/network/internal';
import type { Store } from '@murmuration/store';
import { excludedPeers } from '../connecting/stored-exclusions.ts';
import { volunteerNoticesMs } from '../defaults.ts';
import type { PeerConfig } from '../peer-config.ts';
import { isVolunteer } from './pool-role.ts';

interface Hosting {
  servePool(from: PeerId, request: Uint8Array): Promise<Uint8Array | undefined>;
  hasPlace(peer: PeerId): boolean;
}

interface PoolLinkComponents {
  readonly store: Store;
  session(): Hosting | undefined;
}

export class PoolLink {
  readonly #config: PeerConfig;
  readonly #components: PoolLinkComponents;
  #network: PoolNetwork | undefined;
  #run: RunConfig | undefined;
  #isVolunteer = false;
  #askedMs = performance.now();

  constructor(config: PeerConfig, components: PoolLinkComponents) {
    this.#config = config;
    this.#components = components;
  }

  attach(network: PoolNetwork): void {
    this.#network = network;
    network.servePool(async (from, request) => {
      const session = this.#components.session();
      if (!session) throw new Error('no session is open');
      // Its connection stays open until it has received the notice.
      if (excludedPeers(this.#components.store).includes(from)) throw new Error(`${from} is excluded`);
      return session.servePool(from, request);
    });
    if (this.#run) this.open(this.#run);
  }

  /** The settings of the store's run decide whether this peer joins gossip. */
  open(run: RunConfig): void {
    const { store, session } = this.#components;
    const hasPlace = (peer: PeerId): boolean => session()?.hasPlace(peer) ?? false;
    this.#run = run;
    this.#isVolunteer = isVolunteer(run, store, this.#config);
    this.#network?.takePart(
      run.pools && { isVolunteer: this.#isVolunteer, roundMs: run.pools.roundMs, hasPlace },
    );
  }

  /** Notices spread among the run's peers, so a volunteer asks for them. */
  look(): void {
    const everyMs = Math.max(volunteerNoticesMs, this.#run?.pools?.roundMs ?? 0);
    if (!this.#isVolunteer || performance.now() - this.#askedMs < everyMs) return;
    this.#askedMs = performance.now();
    const [peer] = this.#network?.connected() ?? [];
    if (peer) void this.#network?.exchangeNotices(peer).catch(() => undefined);
  }
}

/** Connects the network to the current run's pools. It outlives sessions, runs and networks. */

import type { PeerId, RunConfig } from '@murmuration/base';
import type { PoolNetwork } from '@murmuration/network';
import type { PoolSummary, VolunteerStatus } from '@murmuration/session';
import { excludedPeers } from '../connecting/stored-exclusions.ts';
import { newcomerLingerMs, volunteerNoticesMs } from '../defaults.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import type { PeerScope, ProcessAttachment } from '../running/attachment.ts';
import type { EngineAttachment, EngineScope } from '../running/engine-attachment.ts';
import { checkHost } from './check-pool.ts';
import { hostPortsOf, volunteerPortsOf } from './pool-ports.ts';
import { isVolunteer } from './pool-role.ts';
import { PoolSurvey } from './pool-survey.ts';

export class PoolLink implements ProcessAttachment {
  readonly #peer: PeerScope;
  readonly #survey = new PoolSurvey();
  /** As the last session had it. */
  #pool: { readonly host: PoolSummary } | { readonly volunteer: VolunteerStatus } | undefined;
  #run: RunConfig | undefined;
  #isVolunteer = false;
  #askedMs: number;

  constructor(peer: PeerScope) {
    this.#peer = peer;
    this.#askedMs = peer.clock.now();
  }

  onNetwork(network: PoolNetwork): void {
    network.servePool(async (from, request) => {
      const session = this.#peer.session();
      if (!session) throw new Error('no session is open');
      // Its connection stays open until it has received the notice.
      if (excludedPeers(this.#peer.store).includes(from)) throw new Error(`${from} is excluded`);
      return await session.loop.host?.serve(from, request);
    });
    if (this.#run) this.onSettings(this.#run);
  }

  /** They decide whether this peer joins gossip. */
  onSettings(run: RunConfig): void {
    const { store, config, network, session } = this.#peer;
    const hasPlace = (peer: PeerId): boolean => session()?.loop.host?.hasPlace(peer) ?? false;
    this.#run = run;
    this.#isVolunteer = isVolunteer(run, store, config);
    network()?.takePart(
      run.pools && { isVolunteer: this.#isVolunteer, roundMs: run.pools.roundMs, hasPlace },
    );
  }

  checkRun(run: RunConfig): void {
    if (this.#peer.config.pool) checkHost(run, this.#peer.store, this.#peer.config);
  }

  onEngine(scope: EngineScope): EngineAttachment {
    const { engine, config, loop } = scope;
    if (scope.isVolunteer) return { ports: { pool: volunteerPortsOf(scope, engine) } };
    const scoring = { engine, evict: (peer: PeerId) => loop().host?.evict(peer) };
    return { ports: { pool: hostPortsOf({ ...scope, rates: this.#peer.limits }, scoring, config.pool) } };
  }

  handle({ kind }: PeerEvent): void {
    if (kind === 'volunteer') this.#peer.saveStatus('soon');
  }

  lingerMs(): number {
    return this.#peer.network()?.volunteers().length ? newcomerLingerMs : 0;
  }

  status(): Partial<PeerStatus> | undefined {
    const { store, config, session, settings } = this.#peer;
    const roundMs = settings()?.pools?.roundMs;
    if (roundMs === undefined) return undefined;
    const { host, volunteer } = session()?.loop ?? {};
    if (volunteer) this.#pool = { volunteer: volunteer.status };
    if (host) this.#pool = { host: host.summary };
    if (this.#pool && 'volunteer' in this.#pool) {
      const isWaiting = this.#pool.volunteer.state !== 'placed';
      return { pools: { roundMs, hosts: [] }, ...this.#pool, ...(isWaiting && { tokensPerSecond: 0 }) };
    }
    const [own, offered] = [this.#pool?.host, config.pool];
    const hosts = [...(own ? [{ host: store.identity.peer, ...own }] : []), ...this.#survey.pools].filter(
      ({ places, mergedDeltas }) => places + mergedDeltas > 0,
    );
    return { pools: { roundMs, hosts }, ...(own && offered ? { pool: { ...own, offered } } : {}) };
  }

  /** Notices spread among the run's peers, so a volunteer asks for them. The others ask the members about their pools. */
  look(): void {
    const [network, nowMs] = [this.#peer.network(), this.#peer.clock.now()];
    if (!network || !this.#run?.pools) return;
    const others = this.#peer.view()?.members.filter((member) => member !== network.peer);
    if (!this.#isVolunteer && others) void this.#survey.look(others, network, nowMs);
    if (!this.#isVolunteer || nowMs - this.#askedMs < Math.max(volunteerNoticesMs, this.#run.pools.roundMs))
      return;
    this.#askedMs = nowMs;
    const [peer] = network.connected();
    if (peer) void network.exchangeNotices(peer).catch(() => undefined);
  }
}

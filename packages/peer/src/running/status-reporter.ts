import { type PeerId, type RunConfig, unitOf } from '@murmuration/base';
import type { PoolNetwork } from '@murmuration/network/internal';
import type { Store } from '@murmuration/store';
import { toString as textOf } from 'uint8arrays/to-string';
import type { Copies } from '../connecting/copies.ts';
import { saveStatusEveryMs } from '../defaults.ts';
import type { MetPeers } from '../events/met-peers.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import { PoolSurvey } from '../events/pool-survey.ts';
import type { RoundWaitWatch } from '../events/round-wait.ts';
import { lastStatus, saveStatus } from '../events/saved-status.ts';
import type { LimitsWatch } from '../limits/limits-watch.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';
import { retentionStatus } from '../pruning/retention.ts';
import type { LoopDelay } from '../session/loop-delay.ts';
import type { Session } from '../session/session.ts';
import type { Sessions } from '../session/sessions.ts';

interface StatusComponents {
  readonly store: Pick<
    Store,
    'identity' | 'blobBytes' | 'retention' | 'bounds' | 'getSetting' | 'putSetting'
  >;
  readonly sessions: Pick<Sessions, 'current' | 'engineMemory'>;
  readonly limits: Pick<LimitsWatch, 'limits' | 'rest' | 'blobBytesMax'>;
  readonly copies: Pick<Copies, 'newest'>;
  readonly met: Pick<MetPeers, 'list'>;
  readonly wait: Pick<RoundWaitWatch, 'look'>;
  readonly loopDelay: Pick<LoopDelay, 'p99Ms'>;
  network():
    | Pick<PoolNetwork, 'askPool' | 'connected' | 'neighbours' | 'surroundings' | 'traffic'>
    | undefined;
  run(): RunConfig | undefined;
  amendment?(): PeerStatus['amendment'];
  secure?(): PeerStatus['secure'];
  onEvent(event: PeerEvent): void;
}

/** Builds a peer's status, emits it, and saves it for other processes. */
export class StatusReporter {
  readonly #config: PeerConfig;
  readonly #components: StatusComponents;
  #view: Session['view'] | undefined;
  readonly #survey = new PoolSurvey();
  #pool: Session['pool'];
  #contributors = 0;
  #savedMs = Number.NEGATIVE_INFINITY;

  constructor(config: PeerConfig, components: StatusComponents) {
    this.#config = config;
    this.#components = components;
  }

  /** As of the last status. */
  get view(): Session['view'] | undefined {
    return this.#view;
  }

  handle(event: PeerEvent): void {
    // Before the delta leaves: `murmur status` shows its cost also after a crash.
    if (event.kind === 'contributed' && this.#config.privacy) this.tell(true);
    if (event.kind === 'final-metrics' || event.kind === 'isolated') this.tell(true);
    if (event.kind === 'amendment-pending') this.tell(true);
    if (event.kind === 'amended' || event.kind === 'volunteer') this.saveAtNextTick();
    if (event.kind === 'certified') this.#contributors = event.authors.length;
    if (event.kind === 'converged' || event.kind === 'ended' || event.kind === 'summed')
      this.saveAtNextTick();
  }

  saveAtNextTick(): void {
    this.#savedMs = Number.NEGATIVE_INFINITY;
  }

  tick(): PeerStatus {
    const isDue = performance.now() - this.#savedMs > saveStatusEveryMs;
    if (isDue) this.#savedMs = performance.now();
    const status = this.tell(isDue);
    const network = this.#components.network();
    const others = this.#view?.members.filter((member) => member !== status.peer);
    if (status.pools && !status.volunteer && others && network) void this.#survey.look(others, network);
    return status;
  }

  #readPools(host: PeerId, roundMs: number): Pick<PeerStatus, 'pools' | 'pool' | 'volunteer'> {
    this.#pool = this.#components.sessions.current?.pool ?? this.#pool;
    if (this.#pool && 'volunteer' in this.#pool) return { pools: { roundMs, hosts: [] }, ...this.#pool };
    const [own, offered] = [this.#pool?.host, this.#config.pool];
    const hosts = [...(own ? [{ host, ...own }] : []), ...this.#survey.pools].filter(
      ({ places, mergedDeltas }) => places + mergedDeltas > 0,
    );
    return { pools: { roundMs, hosts }, ...(own && offered ? { pool: { ...own, offered } } : {}) };
  }

  read(): PeerStatus {
    const { store, sessions, limits, copies, wait, loopDelay } = this.#components;
    const { peer } = store.identity;
    const session = sessions.current;
    const network = this.#components.network();
    const run = this.#components.run();
    // While an engine starts again, the run is what it was.
    this.#view = session?.view ?? this.#view;
    const view = this.#view;
    const progress = session?.progress;
    const connected = network?.connected() ?? [];
    const members = view?.members ?? [];
    const trusted = run?.trusted;
    const converged = session?.hasConverged ?? false;
    const crowd = run?.pools && this.#readPools(peer, run.pools.roundMs);
    const lacksPlace = crowd?.volunteer && crowd.volunteer.state !== 'placed';
    const secure = this.#components.secure?.();
    const amendment = this.#components.amendment?.();
    return {
      peer,
      ...(amendment && { amendment }),
      run: run?.name ?? '',
      role: view?.role ?? this.#config.role,
      trains: trainsWith(this.#config),
      phase: session?.view.phase ?? 'starting',
      ...(trusted && {
        trusted: {
          ...trusted,
          converged,
          contributors: this.#contributors,
          ...(trusted.alwaysOn && view?.guests?.length && { hasHeirs: true }),
          ...(view?.peersMissing && { peersMissing: view.peersMissing }),
        },
      }),
      ...(secure && { secure }),
      ...crowd,
      epoch: view?.epoch ?? 0,
      view: view?.view ?? 0,
      round: view?.final.height ?? 0,
      head: view?.head.height ?? 0,
      rounds: view?.end.rounds ?? run?.rounds ?? 0,
      stateRoot: view ? textOf(view.final.stateRoot, 'base16') : '',
      members: members.length,
      voters: view?.voters.length ?? 0,
      votes: view?.voters.includes(peer) ?? false,
      membersConnected: members.filter((member) => member === peer || connected.includes(member)).length,
      connected: connected.length,
      wait: view && wait.look(view, connected, trusted !== undefined),
      step: progress?.step ?? 0,
      loss: progress?.loss,
      tokensPerSecond:
        view?.phase === 'ended' || converged || lacksPlace ? 0 : (progress?.tokensPerSecond ?? 0),
      heldOut: session?.measured.status,
      sets: session?.measured.setStatuses ?? [],
      ...(session?.outcome && { outcome: session.outcome }),
      unit: run ? unitOf(run) : 'tokens',
      time: progress?.time,
      device: session?.device,
      trainer: session?.trainer,
      blobs: {
        bytes: store.blobBytes(),
        bytesMax: limits.blobBytesMax,
      },
      retention: retentionStatus(store),
      surroundings: network?.surroundings() ?? { tried: [] },
      traffic: network?.traffic() ?? { sent: 0, received: 0, byProtocol: {} },
      loopDelayP99Ms: loopDelay.p99Ms(),
      memory: { peer: process.memoryUsage.rss(), engine: sessions.engineMemory },
      stepParts: session?.stepParts,
      privacy: session?.privacy,
      limits: limits.limits,
      rests: limits.rest,
      copy: copies.newest,
    };
  }

  tell(isSaved: boolean): PeerStatus {
    const peersMissing = this.#view?.peersMissing;
    const status = this.read();
    this.#components.onEvent({ kind: 'status', status });
    if (isSaved || peersMissing !== status.trusted?.peersMissing) this.#save(status);
    return status;
  }

  #save(status: PeerStatus): void {
    const { store, met, network } = this.#components;
    // Until the budget is open, what was spent is as it was.
    const privacy = status.privacy ?? (this.#config.privacy ? lastStatus(store)?.status.privacy : undefined);
    saveStatus(
      store,
      { ...status, privacy },
      {
        roster: this.#view?.members ?? lastStatus(store)?.roster,
        met: met.list(network()?.neighbours() ?? []),
      },
    );
  }
}

import { monitorEventLoopDelay } from 'node:perf_hooks';
import { isStatisticsOnly, type PeerId, unitOf } from '@murmuration/base';
import type { TrainProgress } from '@murmuration/training';
import { toString as textOf } from 'uint8arrays/to-string';
import type { StartedCopy } from '../connecting/copies.ts';
import { saveStatusEveryMs, stepSilenceMaxMs } from '../defaults.ts';
import { MetPeers } from '../events/met-peers.ts';
import type { PeerEvent } from '../events/peer-event.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import { RoundWaitWatch } from '../events/round-wait.ts';
import { lastStatus, saveStatus } from '../events/saved-status.ts';
import type { LimitsWatch } from '../limits/limits-watch.ts';
import { trainsWith } from '../peer-config.ts';
import { retentionStatus } from '../pruning/retention.ts';
import type { Session } from '../session/session.ts';
import type { PeerScope } from './attachment.ts';
import { AwaitedPeers } from './awaited-peers.ts';

/** The histogram of delays samples at this interval and counts it in; it is taken off again. */
const resolutionMs = 10;

interface StatusComponents extends PeerScope {
  readonly history: { readonly engineBytes?: number };
  readonly rest: Pick<LimitsWatch, 'rest' | 'blobBytesMax'>;
}

/** Builds a peer's status, emits it, and saves it for other processes. */
export class StatusReporter {
  readonly wait: RoundWaitWatch;
  /** How late timers of this process fire: what other peers feel when they wait for an answer. */
  readonly loopDelay = monitorEventLoopDelay({ resolution: resolutionMs });
  readonly #components: StatusComponents;
  readonly #met: MetPeers;
  readonly #awaited: AwaitedPeers;
  #advanced: { readonly progress: TrainProgress; readonly timeMs: number } | undefined;
  #view: Session['view'] | undefined;
  #copy: StartedCopy | undefined;
  #contributors = 0;
  #missingRound = 0;
  #savedMs = Number.NEGATIVE_INFINITY;

  constructor(components: StatusComponents) {
    const { clock, life } = components;
    this.#components = components;
    this.#met = new MetPeers(() => clock.wallMs());
    this.#awaited = new AwaitedPeers(components.store);
    this.wait = new RoundWaitWatch(() => clock.wallMs());
    this.loopDelay.enable();
    life.defer(() => this.loopDelay.disable());
  }

  /** As of the last status. */
  get view(): Session['view'] | undefined {
    return this.#view;
  }

  handle(event: PeerEvent): void {
    // Before the delta leaves: `murmur status` shows its cost also after a crash.
    if (event.kind === 'contributed' && this.#components.config.privacy) this.save('now');
    if (event.kind === 'final-metrics' || event.kind === 'isolated') this.save('now');
    if (['converged', 'ended', 'probe'].includes(event.kind)) this.save('soon');
    if (event.kind === 'copied') this.#copy = { address: event.address, startedMs: event.startedMs };
    if (event.kind === 'entries-missing') this.#missingRound = event.round;
    if (event.kind === 'certified') this.#contributors = event.authors.length;
    if (event.kind === 'connected' || event.kind === 'disconnected') {
      this.#met.note(event.peer, event.kind);
      // A backup must know whom to wait for.
      this.save('soon');
    }
    if (event.kind === 'disconnected') this.wait.noteDisconnected(event.peer);
  }

  save(when: 'now' | 'soon'): void {
    if (when === 'now') this.#tell(true);
    else this.#savedMs = Number.NEGATIVE_INFINITY;
  }

  tick(): PeerStatus {
    const nowMs = this.#components.clock.now();
    const isDue = nowMs - this.#savedMs > saveStatusEveryMs;
    if (isDue) this.#savedMs = nowMs;
    return this.#tell(isDue);
  }

  read(): PeerStatus {
    const { store, config, history, rest, limits, attachments } = this.#components;
    const { peer } = store.identity;
    const session = this.#components.session();
    const network = this.#components.network();
    const run = this.#components.settings();
    // While an engine starts again, the run is what it was.
    this.#view = session?.view ?? this.#view;
    const view = this.#view;
    const progress = session?.scope.progress();
    const ofEngine = session?.status() ?? {};
    const connected = network?.connected() ?? [];
    const members = view?.members ?? [];
    const trusted = run?.trusted;
    const converged = session?.is('converged') ?? false;
    const status: PeerStatus = {
      peer,
      run: run?.name ?? '',
      role: view?.role ?? config.role,
      trains: trainsWith(config),
      phase: session?.view.phase ?? 'starting',
      ...(trusted && {
        trusted: {
          ...trusted,
          converged,
          contributors: this.#contributors,
          ...(trusted.alwaysOn && view?.guests?.length && { hasHeirs: true }),
          ...(view?.peersMissing && !isStatisticsOnly(run) && { peersMissing: view.peersMissing }),
        },
      }),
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
      wait: view && this.wait.look(view, connected, trusted !== undefined),
      ...(view && this.#missingRound > view.known && { missingRound: this.#missingRound }),
      step: progress?.step ?? 0,
      // Before its first step ends, an engine reports zero.
      loss: progress?.tokensPerSecond ? progress.loss : progress?.loss || undefined,
      ...this.#longStep(progress),
      tokensPerSecond: view?.phase === 'ended' || converged ? 0 : (progress?.tokensPerSecond ?? 0),
      heldOut: ofEngine.heldOut,
      sets: ofEngine.sets ?? [],
      ...(ofEngine.outcome && { outcome: ofEngine.outcome }),
      unit: run ? unitOf(run) : 'tokens',
      time: progress?.time,
      device: ofEngine.device,
      trainer: ofEngine.trainer,
      blobs: {
        bytes: store.blobBytes(),
        bytesMax: rest.blobBytesMax,
      },
      retention: retentionStatus(store),
      surroundings: network?.surroundings() ?? { tried: [] },
      traffic: network?.traffic() ?? { sent: 0, received: 0, byProtocol: {} },
      loopDelayP99Ms: Math.max(0, this.loopDelay.percentile(99) / 1e6 - resolutionMs),
      memory: { peer: process.memoryUsage.rss(), engine: history.engineBytes ?? 0 },
      stepParts: ofEngine.stepParts,
      privacy: ofEngine.privacy,
      limits: limits(),
      rests: rest.rest,
      copy: this.#copy,
    };
    return this.#withAwaited(
      Object.assign(status, ofEngine, ...attachments().map((each) => each.status?.())),
      connected,
    );
  }

  /** Sites, the start and an amendment have explanations of their own. */
  #withAwaited(status: PeerStatus, connected: readonly PeerId[]): PeerStatus {
    const { clock, session, settings } = this.#components;
    const [run, view] = [settings(), this.#view];
    const { trusted, amendment, withoutQuorum: alone } = status;
    if (!run?.trusted || run.sites || !view || trusted?.peersMissing || amendment) return status;
    if (view.converged && session()?.is('idle')) return status;
    const late = this.wait.lateAuthors(status.head);
    const waitsFor = this.#awaited.look(run, status, {
      nowMs: clock.now(),
      voters: view.voters,
      connected,
      late,
    });
    const isStalled = alone ? alone.steps >= alone.stepsMax : waitsFor !== undefined;
    return { ...status, ...(waitsFor && { waitsFor }), ...(isStalled && { tokensPerSecond: 0 }) };
  }

  /** An engine that has fallen silent is no longer shown as advancing. */
  #longStep(progress: TrainProgress | undefined): Pick<PeerStatus, 'stepProgress'> {
    if (!progress?.stepProgress) return {};
    const nowMs = this.#components.clock.now();
    if (this.#advanced?.progress !== progress) this.#advanced = { progress, timeMs: nowMs };
    const isAdvancing = nowMs - this.#advanced.timeMs < stepSilenceMaxMs;
    return isAdvancing ? { stepProgress: progress.stepProgress } : {};
  }

  #tell(isSaved: boolean): PeerStatus {
    const peersMissing = this.#view?.peersMissing;
    const status = this.read();
    this.#components.onEvent({ kind: 'status', status });
    if (isSaved || peersMissing !== this.#view?.peersMissing) this.#save(status);
    return status;
  }

  #save(status: PeerStatus): void {
    const { store, config, network } = this.#components;
    // Until the budget is open, what was spent is as it was.
    const privacy = status.privacy ?? (config.privacy ? lastStatus(store)?.status.privacy : undefined);
    saveStatus(
      store,
      { ...status, privacy },
      {
        roster: this.#view?.members ?? lastStatus(store)?.roster,
        met: this.#met.list(network()?.neighbours() ?? []),
      },
    );
  }
}

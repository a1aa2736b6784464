/**
 * One life of the round loop and its engine in a real peer. The session starts the engine, builds the loop's ports, and
 * hangs on its hooks what only a real peer does with a round: validation, scores, privacy claims, metrics and events.
 * The network and the store outlive it. If the engine dies, the peer ends its session and opens the next one from the
 * store, by the same path as after a crash of the whole process.
 */

import {
  type Cid,
  hasGivenWeights,
  type PeerId,
  type RunConfig,
  second,
  tokenizerFileOf,
} from '@murmuration/base';
import { isStatisticsOnly } from '@murmuration/base/internal';
import type { EncodedDelta, EngineError, EngineInit, EngineState } from '@murmuration/engine';
import type { FullEngine } from '@murmuration/engine/internal';
import type { Verdict } from '@murmuration/network';
import {
  type Contribution,
  createReplica,
  type Effect,
  type LedgerEntry,
  type Replica,
  type ReplicaView,
  type Report,
  type Role,
  saidLoss,
} from '@murmuration/protocol';
import { type Hooks, RoundLoop } from '@murmuration/session';
import type { PoolSummary, VolunteerStatus } from '@murmuration/session/internal';
import { hashBytes, verifySignature } from '@murmuration/store';
import type { DeviceChoice, StepParts, TrainProgress } from '@murmuration/training';
import type { Absence } from '@murmuration/training/internal';
import type { Clock } from '../clock.ts';
import { behindMin } from '../defaults.ts';
import { engineInitOf } from '../engine-init.ts';
import { PeerError } from '../errors.ts';
import { eventOfReport } from '../events/event-of-report.ts';
import type { TrainerStatus } from '../events/peer-status.ts';
import { restartOf } from '../ledger/ledger-base.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';
import { hostPortsOf, type PoolComponents, volunteerPortsOf } from '../pool/pool-ports.ts';
import { inheritedStepsIn } from '../privacy/inherited-steps.ts';
import { PrivacyWatch } from '../privacy/privacy-watch.ts';
import { MaskedTraining, type MaskedTrainingComponents } from '../sums/masked-training.ts';
import { absenceOf, type Surroundings } from './absent-peers.ts';
import { isAlwaysOn } from './always-on.ts';
import { noteDataRead } from './data-read.ts';
import { DeltaScores } from './delta-scores.ts';
import { earlyStoppingOf } from './early-stopping.ts';
import { EndWatch } from './end-watch.ts';
import type { EngineMemory } from './engine-memory.ts';
import { checkSets } from './evaluation-sets.ts';
import { LedgerWatch } from './ledger-watch.ts';
import { ignored, loggedReplica } from './logged.ts';
import { storageOf, transportOf } from './node-ports.ts';
import { type OpenEngineComponents, openEngine } from './open-engine.ts';
import { watchOwnText } from './own-text-watch.ts';
import { type PlannedStopping, plannedStoppingOf } from './planned-stopping.ts';
import { createRestingEngine, type RestingEngine } from './resting-engine.ts';
import { putRoundMetrics, RoundTiming } from './round-metrics.ts';
import type { WantedEnd } from './run-end.ts';
import { RunEvaluation } from './run-evaluation.ts';
import { TestimonyNotes } from './testimony-notes.ts';
import type { CheckedData } from './training-data.ts';

export interface SessionInit {
  readonly run: RunConfig;
  readonly runId: Cid;
  readonly graph: Uint8Array;
  readonly config: PeerConfig;
  readonly role: Role;
  readonly isVolunteer?: boolean;
  readonly invitation: Uint8Array | undefined;
  /** Whether the common model is measured now and then, which takes some memory. */
  readonly measures: boolean;
  /** Whether the owner has just named the evaluation sets: those that cannot be measured are an error. */
  readonly hasNewSets?: boolean;
  /** In place of `config.data`. Without them the session only follows and votes. */
  readonly data: CheckedData | undefined;
  /** What the engine may hold of the memory, and how many ways to make a step have taken more. */
  readonly memory?: EngineMemory | undefined;
}

export interface SessionComponents extends PoolComponents, OpenEngineComponents {
  readonly clock: Clock;
  /** The newest format that a connected peer knows; without it all are taken to know ours. */
  formatOf?(peer: PeerId): number | undefined;
  /** Whether the owner has the peer train nothing now. */
  rests?(): boolean;
  /** Whether it rests because it may have signed later rounds than it has: it then signs none. */
  seeksRounds?(): boolean;
  /** What the peer promises to the people in its data is used up: it trains no more. */
  onBudgetSpent?(): void;
  onReciting?(isStopped: boolean): void;
  /** Training pauses for at most this time, because this guest's deltas keep expiring; `undefined`: it resumes. */
  onBackoff?(pauseMs: number | undefined): void;
  /** A delta was announced, by this peer or another. */
  onContribution?(contribution: Contribution): void;
  /** In a run with sites. */
  readonly masking?: Pick<MaskedTrainingComponents, 'sums' | 'approveAnswer'> | undefined;
  /** Ends the engine's start, which may take hours. */
  readonly signal: AbortSignal;
  /** The session cannot go on; it has stopped its engine. */
  onFailure(error: unknown): void;
}

/** What features add to a session. */
export type SessionExtension = Pick<SessionComponents, 'masking' | 'checkEngine'>;

function replicaRoleOf({ run, role, config, isVolunteer }: SessionInit): Role {
  if (isVolunteer) return 'observer';
  // An observer that has been always on may still have a seat.
  return run.trusted?.alwaysOn && role === 'observer' && config.alwaysOn !== undefined ? 'guest' : role;
}

export class Session {
  readonly #init: SessionInit;
  readonly #components: SessionComponents;
  readonly #engine: FullEngine;
  readonly #end: EndWatch;
  readonly #device: DeviceChoice;
  readonly #stepParts: StepParts | undefined;
  #trainerStatus: TrainerStatus | undefined;
  readonly #privacy: PrivacyWatch;
  readonly #testimony: TestimonyNotes;
  readonly #scores: DeltaScores;
  readonly #evaluation: RunEvaluation;
  readonly #masked: MaskedTraining | undefined;
  readonly #ledger: LedgerWatch;
  readonly #replica: Replica;
  readonly #loop: RoundLoop;
  readonly #abort = new AbortController();
  readonly #timing = new RoundTiming();
  #failed = false;
  #isHeld = false;
  #progress: TrainProgress | undefined;

  /** Starts the engine, opens its checkpoint and brings the replica to where the store left it. */
  static async open(given: SessionInit, components: SessionComponents): Promise<Session> {
    const config = { ...given.config, data: given.data?.paths ?? [] };
    const init = { ...given, config };
    let session: Session | undefined;
    let early: unknown;
    const fail = (error: unknown): void => {
      if (session) session.#loop.fail(error);
      else early = error;
    };
    const engineInit: EngineInit = {
      ...engineInitOf(init, components.store, config),
      memoryMaxBytes: init.memory?.bytesMax,
      waysPassed: init.memory?.waysPassed,
      signal: components.signal,
      onReading: (progress) => components.onEvent({ kind: 'reading', ...progress }),
      onTrouble: (trouble) => {
        if (trouble.kind === 'trainer-stopped') session?.noteStop(trouble);
        components.onEvent(trouble);
      },
      onProgress: (progress) => session?.noteProgress(progress),
      onCheckpointPlan: (plan) => components.onEvent({ kind: 'checkpoints', ...plan }),
      onSaving: (progress) => components.onEvent({ kind: 'saving', ...progress }),
      onExit: fail,
    };
    const begin = (): ReturnType<typeof openEngine> => openEngine(engineInit, init.data, components);
    const { engine, state } = await begin();
    const resting = createRestingEngine(components.clock, engine, async () => (await begin()).engine);
    try {
      if (early) throw early;
      if (init.hasNewSets) await checkSets(engine, config);
      session = new Session(init, components, resting, state);
      await session.#loop.start();
      return session;
    } catch (error) {
      if (session?.hasFailed) return session;
      await engine.close().catch(() => undefined);
      throw error;
    }
  }

  private constructor(
    init: SessionInit,
    components: SessionComponents,
    resting: RestingEngine,
    state: EngineState,
  ) {
    const { store, network, clock } = components;
    const { engine } = resting;
    this.#init = init;
    this.#components = components;
    this.#engine = engine;
    const planned = plannedStoppingOf(init.run, state);
    const stopping = planned ?? earlyStoppingOf({ ...init, dataRevision: init.data?.revision }, state, store);
    const studies = state.documents?.training?.study !== undefined;
    this.#end = new EndWatch(
      { config: init.config, run: init.run, measures: init.measures, samples: init.run.data, studies },
      {
        store,
        clock,
        resting,
        stopping,
        ownText: watchOwnText(init, state, { ...components, engine }),
        view: () => this.#replica.view,
        isBusy: () => this.#loop.isBusy,
        wake: () => this.restChanged(),
        post: (event) => this.#loop.post(event),
        formatOf: (peer) => components.formatOf?.(peer),
        // A measurement may outlast the session.
        onEvent: (event) => this.#abort.signal.aborted || components.onEvent(event),
      },
    );
    this.#evaluation = new RunEvaluation(
      { run: init.run, self: components.store.identity.peer },
      {
        engine,
        store: components.store,
        signal: this.#abort.signal,
        trains: () => this.#trains && !(components.rests?.() ?? false),
        view: () => this.#replica.view,
        onEvent: components.onEvent,
      },
    );
    this.#device = state.device;
    this.#stepParts = state.stepParts;
    this.#trainerStatus = state.trainer === undefined ? undefined : { name: state.trainer };
    this.#privacy = new PrivacyWatch(init.run, state, inheritedStepsIn(store));
    this.#testimony = new TestimonyNotes(init.run, state);
    this.#scores = new DeltaScores(
      { run: init.run, self: store.identity.peer, config: init.config },
      { engine, store, onScores: (scores) => this.#testimony.noteScores(scores) },
    );
    this.#ledger = new LedgerWatch(init, {
      onEvent: (event) => components.onEvent(event),
      store,
      network,
      clock,
      signal: this.#abort.signal,
      view: () => this.#replica.view,
      fail: (error) => this.#loop.fail(error),
    });
    const { base, height: baseHeight } = restartOf(store, init, {
      applied: state.head,
      undoable: state.undoable,
    });
    const replica = createReplica(
      {
        run: init.run,
        runId: init.runId,
        self: store.identity.peer,
        role: replicaRoleOf(init),
        alwaysOn: isAlwaysOn(init.run, store.identity.peer, init.config),
        wallMs: clock.wallMs(),
        ...(base && { base }),
      },
      {
        hash: hashBytes,
        sign: (bytes) => store.identity.sign(bytes),
        voteKey: store.voteKey,
        verify: verifySignature,
      },
    );
    this.#replica = loggedReplica(replica);
    if (components.masking && this.#trains)
      this.#masked = new MaskedTraining(init.run, state, {
        ...components.masking,
        clock,
        engine,
        store,
        signal: this.#abort.signal,
        view: () => this.#replica.view,
        rests: () => components.rests?.() ?? false,
        isImproving: () => stopping?.isUnfinished ?? true,
        onGradient: ({ progress, budget }) => {
          this.noteProgress(progress);
          if (budget) this.#privacy.noteDelta(budget);
        },
        onEvent: components.onEvent,
      });
    const { pools } = init.run;
    this.#loop = new RoundLoop(
      {
        run: init.run,
        checkpoint: state,
        trains: this.#trains,
        baseHeight,
        opening: store.getSetting('opening'),
        invitation: init.invitation,
        pool: pools && { run: { ...init.run, pools }, runId: init.runId, self: store.identity.peer },
      },
      {
        replica: this.#replica,
        parameters: engine,
        trainer: this.#masked ?? {
          train: (plan) => engine.train({ ...plan, absence: this.#absence }),
          pause: () => engine.pause(),
          encode: (from) => engine.encode(from),
        },
        storage: storageOf(store),
        transport: transportOf(network),
        clock,
        pool: init.isVolunteer
          ? volunteerPortsOf(components, engine)
          : hostPortsOf(
              components,
              { engine, evict: (peer) => this.#loop.host?.evict(peer) },
              init.config.pool,
            ),
      },
      this.#hooks(state, planned),
    );
  }

  #hooks(state: EngineState, planned: PlannedStopping | undefined): Hooks {
    const components = this.#components;
    const onBudgetSpent = (refusal?: unknown): void => {
      this.#privacy.noteSpent(refusal);
      planned?.noteSpent();
      components.onBudgetSpent?.();
    };
    return {
      onRestored: () => this.#tellOpened(state),
      onStarted: () => {
        this.#postHold();
        this.#end.measureStart();
        this.#masked
          ?.run()
          .catch((error: EngineError) =>
            error.code === 'budget-spent' ? onBudgetSpent(error) : this.#loop.fail(error),
          );
      },
      beforeEffect: (effect) => this.#noteEffect(effect),
      onHandled: () => {
        this.#evaluation.look();
        this.#masked?.look();
      },
      onSettled: (block) => this.#end.settled(block).then(() => this.#evaluation.settled(block)),
      onCatchUp: components.onEvent,
      rests: () => components.rests?.() ?? false,
      isIdle: () => this.#end.isIdle || this.#end.isStopped,
      onBackoff: (pauseMs) => components.onBackoff?.(pauseMs),
      onProgress: (progress) => this.#masked || this.noteProgress(progress),
      onBudgetSpent,
      claimOf: (delta) => {
        this.#privacy.noteDelta(delta);
        return this.#privacy.claimOf(delta);
      },
      onAnnounce: (delta) => this.#noteAnnounced(delta),
      onFailure: (error) => {
        this.#failed = true;
        this.#abort.abort();
        void this.#engine
          .close()
          .catch(() => undefined)
          .then(() => components.onFailure(error));
      },
    };
  }

  get view(): ReplicaView {
    return this.#replica.view;
  }

  get #absence(): Absence {
    const { store, network } = this.#components;
    return absenceOf(this.#init.run, this.view, {
      connected: network.connected(),
      store,
      formerVolunteers: this.formerVolunteers,
    });
  }

  get formerVolunteers(): Surroundings['formerVolunteers'] {
    return (this.#loop.volunteer ?? this.#loop.host)?.formerVolunteers ?? [];
  }

  get isVolunteer(): boolean {
    return this.#loop.volunteer !== undefined;
  }

  /** Absent in a run without pools. */
  get pool(): { readonly host: PoolSummary } | { readonly volunteer: VolunteerStatus } | undefined {
    const { host, volunteer } = this.#loop;
    return volunteer ? { volunteer: volunteer.status } : host && { host: host.summary };
  }

  hasPlace(peer: PeerId): boolean {
    return this.#loop.host?.hasPlace(peer) ?? false;
  }

  /** `undefined` for a request that is malformed, or that only a member of a run with pools could answer. */
  async servePool(from: PeerId, request: Uint8Array): Promise<Uint8Array | undefined> {
    return await this.#loop.host?.serve(from, request);
  }

  /** Whether `onFailure` was told; such a session does nothing any more. */
  get hasFailed(): boolean {
    return this.#failed;
  }

  /** Where the engine trains. */
  get device(): DeviceChoice {
    return this.#device;
  }

  /** How steps are made; absent where the engine only follows. */
  get stepParts(): StepParts | undefined {
    return this.#stepParts;
  }

  /** The program that makes the steps; absent where the engine does. */
  get trainer(): TrainerStatus | undefined {
    return this.#trainerStatus;
  }

  /** What the peer promises to the people in its data; absent where it trains without noise. */
  get privacy(): PrivacyWatch['status'] {
    return this.#privacy.status;
  }

  get hasConverged(): boolean {
    return this.#end.hasConverged;
  }

  /** The last round, while the run has ended or converged and the engine stands there. */
  get finalRound(): number | undefined {
    const { phase, head, final } = this.view;
    const isOver = phase === 'ended' || (this.hasConverged && this.#end.isIdle);
    return isOver && head.height === final.height && !this.#loop.isBusy ? head.height : undefined;
  }

  /** Absent where the engine has no data, or has stopped. */
  get rows(): Pick<FullEngine, 'answerQuery'> | undefined {
    return trainsWith(this.#init.config) && !this.#abort.signal.aborted ? this.#engine : undefined;
  }

  /** Whether this peer has data on which it has not stopped improving. */
  get isImproving(): boolean {
    return this.#trains && !this.#end.isIdle && !this.#end.isStopped;
  }

  get isMeasuringFinal(): boolean {
    return this.#end.isMeasuringFinal;
  }

  get progress(): TrainProgress | undefined {
    return this.#progress;
  }

  /**
   * Whether this peer can do without gossip, if its line is slow: nobody waits for the vote of one that is far behind.
   */
  get canFollowLedger(): boolean {
    const { voters, behind, recovery } = this.#replica.view;
    const isVoter = voters.includes(this.#components.store.identity.peer);
    return recovery === undefined && (!isVoter || behind > behindMin);
  }

  /** An observer does not, whatever its folder has learned before; as a member it votes all the same. */
  get #trains(): boolean {
    return trainsWith(this.#init.config) && !isStatisticsOnly(this.#init.run);
  }

  /** The engine's process, while there is one. */
  get enginePids(): readonly number[] {
    return this.#engine.pid === 0 ? [] : [this.#engine.pid];
  }

  engineMemory(): Promise<number> {
    return this.#engine.memory();
  }

  /** The common model on this peer's held-out data and its evaluation sets. */
  get measured(): EndWatch['measured'] {
    return this.#end.measured;
  }

  get outcome(): EndWatch['outcome'] {
    return this.#end.outcome;
  }

  /** What is looked at now and then: the founder's wishes, and whether the engine has anything left to do. */
  look(wantedEnd: WantedEnd | undefined): void {
    this.#ledger.look();
    if (!this.#abort.signal.aborted)
      this.#end.look(wantedEnd).catch((error: unknown) => this.#loop.fail(error));
  }

  /** The owner has the peer rest, or train again. */
  restChanged(): void {
    this.#postHold();
    this.#loop.restChanged();
    this.#masked?.look();
  }

  noteProgress(progress: TrainProgress): void {
    // An order that was cut short has measured no speed.
    const tokensPerSecond = progress.tokensPerSecond || (this.#progress?.tokensPerSecond ?? 0);
    const stepsPerSecond = progress.stepsPerSecond || (this.#progress?.stepsPerSecond ?? 0);
    this.#progress = { ...progress, tokensPerSecond, stepsPerSecond };
    this.#privacy.noteProgress(progress);
  }

  noteStop({ count, reason }: Omit<NonNullable<TrainerStatus['stopped']>, 'timeMs'>): void {
    if (this.#trainerStatus)
      this.#trainerStatus = { ...this.#trainerStatus, stopped: { count, reason, timeMs: Date.now() } };
  }

  /** Judges one gossip message; what follows from it happens on the way. */
  receive(from: PeerId, bytes: Uint8Array): Promise<Verdict> {
    if (this.#failed) return Promise.resolve(ignored(from, bytes, 'the session has failed'));
    return new Promise((settle) => {
      if (!this.#loop.receive(from, bytes, settle))
        settle(ignored(from, bytes, 'too many events are queued'));
    });
  }

  /** Asks to be a member no more, again and again until a block says so. */
  leave(): void {
    this.#loop.post({ kind: 'leave' });
  }

  hold(isHeld: boolean): void {
    this.#isHeld = isHeld;
    this.#postHold();
  }

  /** For an amendment. */
  get isHeld(): boolean {
    return this.#isHeld;
  }

  #postHold(): void {
    this.#loop.post({ kind: 'hold', isHeld: this.#isHeld || (this.#components.seeksRounds?.() ?? false) });
  }

  takeEntries(from: PeerId, entries: readonly LedgerEntry[]): void {
    this.#loop.post({ kind: 'synced', from, entries });
  }

  peerChanged(peer: PeerId, kind: 'connected' | 'disconnected'): void {
    this.#loop.post({ kind, peer });
  }

  /** Resolves when the engine has saved and ended, also if that began earlier. */
  async stop(): Promise<void> {
    if (!this.#abort.signal.aborted) {
      this.#abort.abort();
      this.#loop.stop();
    }
    await this.#engine.close().catch(() => undefined);
  }

  #tellOpened(state: EngineState): void {
    const { store, onEvent } = this.#components;
    const {
      name,
      model: { frozen },
      data,
      fineTuning,
    } = this.#init.run;
    const { memorize } = this.#init.config;
    noteDataRead(store, state);
    const hasChatTemplate = tokenizerFileOf(data)?.chat !== undefined;
    if (state.documents)
      onEvent({
        kind: 'documents',
        ...state.documents,
        ...(fineTuning && {
          fineTuning: { ...fineTuning, hasChatTemplate, ...(memorize !== undefined && { memorize }) },
        }),
      });
    if (state.samples) onEvent({ kind: 'samples', ...state.samples });
    onEvent({
      kind: 'opened',
      head: state.head.height,
      parameters: state.parameters,
      ...(frozen && { pretrained: { name, frozen: frozen.values } }),
      ...(hasGivenWeights(this.#init.run) && { hasGivenWeights: true }),
      restored: state.step > 0 || state.head.height > 0,
      device: state.device,
      ...(state.trainer !== undefined && { trainer: state.trainer }),
    });
  }

  #noteAnnounced(delta: EncodedDelta): ReturnType<TestimonyNotes['next']> {
    const { store, onEvent } = this.#components;
    const { blob, bytes, baseHeight, tokens, steps, spent } = delta;
    store.noteSpent(blob, spent);
    const { tokensPerSecond: speed, stepsPerSecond } = this.#progress ?? {};
    // A private peer's tokens per second depend on its data, so they must not decide how long validation takes.
    if (speed) this.#end.measureStart((stepsPerSecond ? steps / stepsPerSecond : tokens / speed) * second);
    const testimony = this.#testimony.next(this.#evaluation.unsaid(), this.#end.announce(delta));
    onEvent({
      kind: 'contributed',
      round: baseHeight + 1,
      bytes: bytes.length,
      steps,
      loss: saidLoss(delta),
    });
    return testimony && { ...testimony, ...this.#masked?.testimony };
  }

  #noteEffect(effect: Effect): void {
    if (effect.kind === 'report') this.#report(effect.report);
    if (effect.kind === 'expire') this.#components.onEvent({ kind: 'expired' });
    if (effect.kind === 'settle' && effect.applied) void this.#scores.settled(effect.block, this.view.known);
  }

  #report(report: Report): void {
    const { store, onEvent } = this.#components;
    const self = store.identity.peer;
    if (report.kind === 'certified') {
      const { known, behind } = this.#replica.view;
      this.#timing.note(store, report.height, known + behind);
      putRoundMetrics(store, report, { self, time: this.#progress?.time });
    }
    if (report.kind === 'contribution') this.#components.onContribution?.(report.contribution);
    if (report.kind === 'forgotten')
      this.#loop.fail(
        new PeerError("This peer's vote key signed a message that this data directory has no record of.", {
          code: 'forgotten',
        }),
      );
    const event = eventOfReport(report, self);
    if (event?.kind === 'ended') this.#end.tellEnded(event);
    else if (event) onEvent(event);
  }
}

/**
 * One life of the round loop and its engine in a real peer. The session starts the engine, builds the loop's ports, and
 * passes the loop's hooks on to the features, which attach by `running/engine-attachment.ts`.
 * The network and the store outlive it. If the engine dies, the peer ends its session and opens the next one from the
 * store, by the same path as after a crash of the whole process.
 */

import { isStatisticsOnly, type PeerId, strangersVersion } from '@murmuration/base';
import type { EngineInit, EngineState } from '@murmuration/engine';
import type { Verdict } from '@murmuration/network';
import type { Replica, ReplicaView } from '@murmuration/protocol';
import { type Hooks, RoundLoop } from '@murmuration/session';
import { jobFolderOf } from '@murmuration/trainer';
import type { TrainProgress } from '@murmuration/training';
import { sleep } from '../clock.ts';
import { behindMin, handOverMaxMs } from '../defaults.ts';
import { engineInitOf } from '../engine-init.ts';
import type { PeerStatus } from '../events/peer-status.ts';
import { Lifetime } from '../lifetime.ts';
import { takesJobs, trainsWith } from '../peer-config.ts';
import type {
  Condition,
  EngineAttachment,
  EngineScope,
  SessionInit,
  SessionSurroundings,
} from '../running/engine-attachment.ts';
import { checkSets } from './evaluation-sets.ts';
import { hasHandOvers } from './hand-over.ts';
import { ignored } from './logged.ts';
import { storageOf, transportOf } from './node-ports.ts';
import { type OpenEngineComponents, openEngine } from './open-engine.ts';
import { openReplica } from './open-replica.ts';
import { createRestingEngine, type RestingEngine } from './resting-engine.ts';

export interface SessionComponents extends SessionSurroundings, OpenEngineComponents {
  attach(scope: EngineScope): readonly EngineAttachment[];
  /** Ends the engine's start, which may take hours. */
  readonly signal: AbortSignal;
  /** The session cannot go on; it has stopped its engine. */
  onFailure(error: unknown): void;
}

export class Session {
  readonly scope: EngineScope;
  readonly loop: RoundLoop;
  readonly #life = new Lifetime((error) => this.loop.fail(error));
  readonly #attachments: readonly EngineAttachment[];
  readonly #replica: Replica;
  readonly #handedOver = Promise.withResolvers<void>();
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
      if (session) session.loop.fail(error);
      else early = error;
    };
    const engineInit: EngineInit = {
      ...engineInitOf(init, components.store, config),
      jobFolder: takesJobs(config) ? jobFolderOf(config.trainer) : undefined,
      memoryMaxBytes: init.memory?.bytesMax,
      waysPassed: init.memory?.waysPassed,
      signal: components.signal,
      onReading: (progress) => components.onEvent({ kind: 'reading', ...progress }),
      onTrouble: (trouble) => {
        if (session) session.#notify((each) => each.onTrouble?.(trouble));
        components.onEvent(trouble);
      },
      onProgress: (progress) => session?.scope.noteProgress(progress),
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
      await session.loop.start();
      return session;
    } catch (error) {
      if (session?.hasFailed) return session;
      await (session ? session.#close() : engine.close().catch(() => undefined));
      throw error;
    }
  }

  private constructor(
    init: SessionInit,
    components: SessionComponents,
    resting: RestingEngine,
    state: EngineState,
  ) {
    const { run, runId, invitation } = init;
    const { store, network, clock, rest } = components;
    const { engine } = resting;
    const self = store.identity.peer;
    const trains = trainsWith(init.config) && !isStatisticsOnly(run);
    this.scope = {
      ...components,
      ...init,
      life: this.#life,
      signal: this.#life.signal,
      self,
      engine,
      resting,
      state,
      trains,
      view: () => this.view,
      loop: () => this.loop,
      rests: () => rest.rest !== undefined,
      is: (condition) => this.is(condition),
      wake: () => this.restChanged(),
      progress: () => this.#progress,
      noteProgress: (progress, budget) => {
        // An order that was cut short has measured no speed.
        const tokensPerSecond = progress.tokensPerSecond || (this.#progress?.tokensPerSecond ?? 0);
        const stepsPerSecond = progress.stepsPerSecond || (this.#progress?.stepsPerSecond ?? 0);
        this.#progress = { ...progress, tokensPerSecond, stepsPerSecond };
        this.#notify((each) => each.onProgress?.(progress, budget));
      },
      noteBudgetSpent: (refusal) => this.#notify((each) => each.onBudgetSpent?.(refusal)),
    };
    this.#attachments = components.attach(this.scope);
    const ports: NonNullable<EngineAttachment['ports']> = Object.assign(
      {},
      ...this.#attachments.map((each) => each.ports),
    );
    const { trainer = engine, pool, ...hooks } = ports;
    const { replica, baseHeight } = openReplica(this.scope);
    this.#replica = replica;
    this.loop = new RoundLoop(
      {
        run,
        checkpoint: state,
        trains,
        baseHeight,
        opening: store.getSetting('opening'),
        invitation,
        pool: run.pools && { run: { ...run, pools: run.pools }, runId, self },
      },
      {
        replica,
        parameters: engine,
        trainer,
        storage: storageOf(store),
        transport: transportOf(network),
        clock,
        pool,
      },
      { ...this.#hooks(components), ...hooks },
    );
  }

  #notify(call: (attachment: EngineAttachment) => void): void {
    for (const each of this.#attachments) call(each);
  }

  #hooks({ onEvent, onFailure }: SessionComponents): Hooks {
    return {
      onRestored: () => this.#notify((each) => each.onRestored?.()),
      onStarted: () => {
        this.#postHold();
        this.#notify((each) => each.onStarted?.());
      },
      beforeEffect: (effect) => {
        this.#notify((each) => each.beforeEffect?.(effect));
        if (effect.kind === 'report') this.#notify((each) => each.onReport?.(effect.report));
        if (effect.kind === 'report' && effect.report.kind === 'stopping') this.#handedOver.resolve();
      },
      onHandled: () => this.#notify((each) => each.onHandled?.()),
      onSettled: async (block) => {
        for (const each of this.#attachments) if (each.onSettled) await each.onSettled(block);
      },
      onCatchUp: onEvent,
      rests: this.scope.rests,
      isIdle: () => this.is('idle'),
      onBackoff: (pauseMs) => this.#notify((each) => each.onBackoff?.(pauseMs)),
      onProgress: this.scope.noteProgress,
      onBudgetSpent: this.scope.noteBudgetSpent,
      onAnnounce: (delta) => {
        const parts = this.#attachments.map((each) => each.onAnnounce?.(delta));
        return this.scope.run.protocol >= strangersVersion ? Object.assign({}, ...parts) : undefined;
      },
      onFailure: (error) => {
        this.#failed = true;
        void this.#close().then(() => onFailure(error));
      },
    };
  }

  get view(): ReplicaView {
    return this.#replica.view;
  }

  /** Whether `onFailure` was told; such a session does nothing any more. */
  get hasFailed(): boolean {
    return this.#failed;
  }

  is(condition: Condition): boolean {
    return this.#attachments.some((each) => each.conditions?.[condition]?.());
  }

  status(): Partial<PeerStatus> {
    return Object.assign({}, ...this.#attachments.map((each) => each.status?.()));
  }

  /** The last round, while the run has ended or converged and the engine stands there. */
  get finalRound(): number | undefined {
    const { head, final } = this.view;
    return this.is('over') && head.height === final.height && !this.loop.isBusy ? head.height : undefined;
  }

  /**
   * Whether this peer can do without gossip, if its line is slow: nobody waits for the vote of one that is far behind.
   */
  get canFollowLedger(): boolean {
    const { voters, behind, recovery } = this.#replica.view;
    const isVoter = voters.includes(this.scope.self);
    return recovery === undefined && (!isVoter || behind > behindMin);
  }

  /** The engine's process, while there is one. */
  get enginePids(): readonly number[] {
    return this.scope.engine.pid === 0 ? [] : [this.scope.engine.pid];
  }

  look(): void {
    this.#notify((each) => this.#life.signal.aborted || each.look?.());
  }

  /** The owner has the peer rest, or train again. */
  restChanged(): void {
    this.#postHold();
    this.loop.restChanged();
    this.#notify((each) => each.onRestChanged?.());
  }

  /** Judges one gossip message; what follows from it happens on the way. */
  receive(from: PeerId, bytes: Uint8Array): Promise<Verdict> {
    if (this.#failed) return Promise.resolve(ignored(from, bytes, 'the session has failed'));
    return new Promise((settle) => {
      if (!this.loop.receive(from, bytes, settle)) settle(ignored(from, bytes, 'too many events are queued'));
    });
  }

  /** Asks to be a member no more, again and again until a block says so. */
  leave(): void {
    this.loop.post({ kind: 'leave' });
  }

  /** R156: Resolves when this peer may stop. Returns nothing if it does not hand over. */
  handOver(): Promise<void> | undefined {
    const { handsOver, run, clock, signal } = this.scope;
    if (!handsOver || !hasHandOvers(run) || this.view.phase === 'ended') return undefined;
    this.loop.post({ kind: 'stop' });
    return Promise.race([
      this.#handedOver.promise,
      sleep(clock, handOverMaxMs, signal).catch(() => undefined),
    ]);
  }

  hold(isHeld: boolean): void {
    this.#isHeld = isHeld;
    this.#postHold();
  }

  /** For an amendment. */
  get isHeld(): boolean {
    return this.#isHeld;
  }

  /** A peer that may have signed later rounds than it has signs none. */
  #postHold(): void {
    this.loop.post({ kind: 'hold', isHeld: this.#isHeld || this.scope.rest.rest?.reason === 'restored' });
  }

  /** Resolves when the engine has saved and ended, also if that began earlier. */
  async stop(): Promise<void> {
    if (!this.#life.signal.aborted) {
      void this.#life.close();
      this.loop.stop();
    }
    await this.#close();
  }

  /** The engine does not wait for the features' tasks, which may be waiting for it. */
  async #close(): Promise<void> {
    await Promise.allSettled([this.#life.close(), this.scope.engine.close()]);
  }
}

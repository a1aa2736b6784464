/**
 * One life of a replica and its engine. The loop owns a pump, a lane of engine calls, the training pace, a blob fetcher
 * and the timers; the ports outlive it. After a crash, the next loop starts from the storage and the engine's checkpoint.
 *
 * One event's way: gossip, a timer, a fetched blob or an engine's answer goes to the pump, which hands it to the replica
 * and has the loop perform the effects. Those that need the engine join the lane; their answers come back as events.
 */

import { type Cid, genesisHeightOf, type PeerId, type RunConfig } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import type { EngineState } from '@murmuration/engine';
import { type Effect, problemOfClaim, type ReplicaEvent, type Verdict } from '@murmuration/protocol';
import type { TrainProgress } from '@murmuration/training';
import { Cancellation } from './cancellation.ts';
import { eventsMax, trainerOrderShare } from './defaults.ts';
import { EngineDriver } from './engine-driver.ts';
import { EngineLane } from './engine-lane.ts';
import { BlobFetcher } from './fetching/blob-fetcher.ts';
import { CatchUp } from './fetching/catch-up.ts';
import { followLedger } from './fetching/follow-ledger.ts';
import { PoolHost } from './pool/host.ts';
import type { PoolInit } from './pool/ports.ts';
import { Volunteer } from './pool/volunteer.ts';
import type { CatchUpEvent, Hooks, Ports } from './ports.ts';
import { ReplicaPump } from './replica-pump.ts';
import { Deferred, type Pending, Runner, type Task, wait } from './task.ts';
import { Timers } from './timers.ts';
import { TrainingBackoff } from './training-backoff.ts';
import { TrainingPace } from './training-pace.ts';

export interface RoundLoopInit {
  readonly run: RunConfig;
  /** The state in which the engine opened. */
  readonly checkpoint: Pick<
    EngineState,
    'head' | 'undoable' | 'sent' | 'newest' | 'step' | 'trainer' | 'privacy'
  >;
  /** An observer does not train, whatever its checkpoint contains; as a member it still votes. */
  readonly trains: boolean;
  /** The height of the trusted block at which the ledger begins; genesis unless given. */
  readonly baseHeight?: number | undefined;
  /** The signed opening of a recovery, if the storage has one. */
  readonly opening?: Uint8Array | undefined;
  readonly invitation?: Uint8Array | undefined;
  /** With `Ports.pool`. */
  readonly pool?: PoolInit | undefined;
}

export class RoundLoop {
  /** In a run with pools, one of these. */
  readonly host?: PoolHost;
  readonly volunteer?: Volunteer;
  readonly #init: RoundLoopInit;
  readonly #ports: Ports;
  readonly #hooks: Hooks;
  readonly #runner = new Runner((error) => this.fail(error));
  readonly #stopped = new Cancellation();
  readonly #lane = new EngineLane(this.#runner);
  readonly #pump: ReplicaPump;
  readonly #timers: Timers;
  readonly #fetcher: BlobFetcher;
  readonly #catchUp: CatchUp;
  readonly #backoff: TrainingBackoff;
  readonly #driver: EngineDriver;
  readonly #pace: TrainingPace | Volunteer;
  #isStopping = false;

  constructor(init: RoundLoopInit, ports: Ports, hooks: Hooks) {
    const { run, checkpoint } = init;
    this.#init = init;
    this.#ports = ports;
    this.#hooks = hooks;
    const shared = {
      ...ports,
      runner: this.#runner,
      lane: this.#lane,
      stopped: this.#stopped,
      post: (event: ReplicaEvent) => this.post(event),
      onEvent: (event: CatchUpEvent) => hooks.onCatchUp?.(event),
    };
    this.#pump = new ReplicaPump({
      ...shared,
      perform: (effect) => this.#perform(effect),
      onPerformed: (effect) => hooks.afterEffect?.(effect),
      onHandled: () => {
        this.host?.viewChanged();
        this.#pace.viewChanged();
        hooks.onHandled?.();
      },
    });
    this.#timers = new Timers(ports.clock, (name) => this.post({ kind: 'timer', name }));
    this.#fetcher = new BlobFetcher(shared);
    this.#catchUp = new CatchUp(shared);
    this.#backoff = new TrainingBackoff(run, {
      ...shared,
      view: () => ports.replica.view,
      onChange: (pauseMs) => {
        this.restChanged();
        hooks.onBackoff?.(pauseMs);
      },
    });
    this.#driver = new EngineDriver({
      ...shared,
      run,
      catchUp: this.#catchUp,
      newest: checkpoint.newest?.blob,
      onSettled: (block) => hooks.onSettled?.(block),
    });
    const paced = {
      ...shared,
      view: () => ports.replica.view,
      laneFollowsView: () => !this.#pump.isPerforming,
      isApplied: (block: Cid) => this.#driver.isApplied(block),
      onProgress: (progress: TrainProgress) => hooks.onProgress?.(progress),
      onBudgetSpent: (refusal?: unknown) => hooks.onBudgetSpent?.(refusal),
    };
    const { pool } = ports;
    const round = { ...run.round, steps: checkpoint.privacy?.roundSteps ?? run.round.steps };
    const rests = (): boolean => !init.trains || (hooks.rests?.() ?? false) || (hooks.isIdle?.() ?? false);
    if (init.pool && pool?.role === 'host') this.host = new PoolHost(init.pool, { ...paced, pool, rests });
    if (init.pool && pool?.role === 'volunteer') {
      const onOffer = (delta: EncodedDelta): void => {
        hooks.claimOf?.(delta);
        hooks.onAnnounce?.(delta);
      };
      this.volunteer = new Volunteer(
        { ...init.pool, run: { ...init.pool.run, round }, invitation: init.invitation },
        { ...paced, pool, rests, onOffer },
      );
    }
    this.#pace =
      this.volunteer ??
      new TrainingPace(
        {
          run: { ...run, round },
          step: checkpoint.step,
          isFrugal: checkpoint.privacy !== undefined || run.trusted !== undefined || run.pools !== undefined,
          unpaidSteps: checkpoint.privacy?.unpaidSteps,
          stepsPerOrder:
            checkpoint.trainer === undefined ? undefined : Math.ceil(trainerOrderShare * run.round.steps),
        },
        {
          ...paced,
          host: this.host,
          rests: () => this.#backoff.isPaused || (hooks.rests?.() ?? false),
          isIdle: () => hooks.isIdle?.() ?? false,
          offlineStepsMax: () => hooks.offlineStepsMax?.(),
          line: () => ({ uplink: ports.transport.uplink(), peers: ports.transport.connected().length }),
          onDelta: (delta) => this.#announce(delta),
        },
      );
  }

  /** Whether the lane has calls to the engine that are not answered yet. */
  get isBusy(): boolean {
    return !this.#lane.isEmpty;
  }

  /** Brings the replica to where the storage left it, and starts training. Post no event before it resolves. */
  start(): Pending<void> {
    return this.#runner.run(this.#start());
  }

  /** Queues an event for the replica. */
  post(event: ReplicaEvent): void {
    this.#pump.post(event);
  }

  /** Queues a gossip message. Returns false, and never calls back, when too many events are queued. */
  receive(from: PeerId, bytes: Uint8Array, onVerdict: (verdict: Verdict) => void): boolean {
    if (this.#pump.waiting >= eventsMax) return false;
    this.#pump.post({ kind: 'message', from, bytes }, onVerdict);
    return true;
  }

  /** The `rests` hook returns another value than before. */
  restChanged(): void {
    if (this.#stopped.isCancelled) return;
    this.#postRest();
    if (this.#init.trains) this.#pace.restChanged();
  }

  /** Drops queued events, and cancels timers and requests. The effects of the current event are still performed. */
  stop(): void {
    // Each of these can resume a task at once, which must neither train nor report a failure.
    this.#isStopping = true;
    this.#pace.stop();
    this.#pump.stop();
    this.#timers.stop();
    this.#fetcher.stop();
    this.#stopped.cancel();
  }

  /** Stops and calls `onFailure`, unless it has stopped before. */
  fail(error: unknown): void {
    if (this.#isStopping) return;
    this.stop();
    this.#hooks.onFailure(error);
  }

  /** Stops like a killed process: no further effect is performed, and the lane's tasks never finish. */
  kill(): void {
    this.#runner.kill();
    this.stop();
  }

  *#start(): Task {
    const { run, checkpoint, trains, baseHeight = genesisHeightOf(run), opening, invitation } = this.#init;
    const { storage, transport } = this.#ports;
    for (const { blob, bytes } of checkpoint.sent) yield storage.putBlob(blob, bytes);
    const { height: replayable, snapshot } = storage.replayable?.() ?? {};
    const isLater = snapshot !== undefined && snapshot.height > checkpoint.head.height;
    const isIntact = isLater && (yield* wait(storage.hasSnapshot(snapshot.tensors)));
    this.#hooks.onRestored?.();
    this.post({
      kind: 'start',
      records: storage.records(),
      ledger: [...storage.everyEntry(baseHeight + 1)],
      atHand: storage.downloads().map(({ cid, bytes }) => ({ tensors: cid, bytes })),
      stored: { replayable, snapshot: isIntact ? snapshot.height : undefined },
      applied: checkpoint.head,
      undoable: checkpoint.undoable,
    });
    // A probe's sums cost the whole budget at once, and may have to be sent again.
    if (trains && !run.probe && checkpoint.privacy?.stepsLeft === 0) this.#hooks.onBudgetSpent?.();
    this.#postRest();
    for (const peer of transport.connected()) this.post({ kind: 'connected', peer });
    if (this.volunteer) {
      this.#hooks.onStarted?.();
      return this.volunteer.start(checkpoint.sent);
    }
    const post = (event: ReplicaEvent): void => this.post(event);
    this.#runner.spawn(followLedger({ ...this.#ports, stopped: this.#stopped, post }));
    if (opening) this.post({ kind: 'opening', opening });
    if (invitation) this.post({ kind: 'invited', invitation });
    if (trains && checkpoint.newest) this.#lane.enqueue(this.#announceAgain(checkpoint.newest));
    this.#hooks.onStarted?.();
    if (trains && !this.#stopped.isCancelled) this.#pace.start();
  }

  /** So that nobody waits for deltas that will not come. */
  #postRest(): void {
    this.post({ kind: 'rests', rests: !this.#init.trains || (this.#hooks.rests?.() ?? false) });
  }

  /** The process may have ended between encoding a delta and announcing it. */
  *#announceAgain(newest: EncodedDelta): Task {
    if (!this.#driver.hasIncludedNewest) yield* this.#announce(newest);
  }

  *#announce(delta: EncodedDelta): Task {
    const { storage, parameters } = this.#ports;
    const { base, baseHeight, blob, bytes, norm, tokens, steps, loss } = delta;
    const claim = this.#hooks.claimOf?.(delta);
    // Made before its author promised what the run asks for: what it says comes with a later one.
    if (problemOfClaim(this.#init.run, claim)) {
      yield parameters.expire(blob);
      return;
    }
    yield storage.putBlob(blob, bytes);
    const testimony = this.#hooks.onAnnounce?.(delta);
    const work = { blob, blobBytes: bytes.length, norm, tokens, steps, loss };
    const handled = new Deferred();
    this.#pump.post({ kind: 'contributed', draft: { base, baseHeight, ...work, claim, testimony } }, () =>
      handled.resolve(),
    );
    yield handled;
  }

  #perform(effect: Effect): Pending<void> | undefined {
    const { storage, transport } = this.#ports;
    this.#hooks.beforeEffect?.(effect);
    this.#backoff.note(effect);
    this.host?.noteEffect(effect);
    switch (effect.kind) {
      case 'serve':
        return storage.putBlob(effect.blob, effect.bytes);
      case 'persist':
        storage.putRecord(effect.record);
        break;
      case 'forget':
        storage.forgetRecords(effect.below, effect.prefix);
        break;
      case 'publish':
        if (!this.volunteer) transport.publish(effect.bytes);
        break;
      case 'timer':
        this.#timers.set(effect.name, effect.at);
        break;
      case 'fetch':
        this.#fetcher.want(effect);
        break;
      case 'cancel-fetch':
        this.#fetcher.cancel(effect.blob);
        break;
      case 'sync':
        this.#runner.spawn(this.#catchUp.sync(effect));
        break;
      case 'verdict':
      case 'report':
        break;
      default:
        this.#driver.perform(effect);
    }
    return undefined;
  }
}

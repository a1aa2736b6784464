/**
 * Keeps the engine training and decides when a delta is due: after the run's inner steps, as soon as the replica may
 * contribute. While a contribution is being certified training goes on for the run's overlap, and without a bound once
 * that takes long: a peer that is alone still trains. One order waits in the engine while another is carried out, so
 * that it never waits for an answer from here. Where steps use up a privacy budget a round has no more, and a
 * guest sends nothing before the first round shows that members train: without them no round is certified (R105).
 */

import type { EngineError } from '@murmuration/base';
import { type Cid, genesisHeightOf, type RunConfig, tokensPerStep } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import type { Uplink } from '@murmuration/network';
import type { ReplicaView } from '@murmuration/protocol';
import type { TrainProgress } from '@murmuration/training';
import { Cancellation } from './cancellation.ts';
import { type Clock, sleep } from './clock.ts';
import {
  engineStepsPerOrder,
  heldRetryMs,
  newcomerWarmupRounds,
  stuckRestMs,
  trainCallsMax,
} from './defaults.ts';
import { Density } from './density.ts';
import type { EngineLane } from './engine-lane.ts';
import type { PoolHost } from './pool/host.ts';
import type { TrainerPort } from './ports.ts';
import { Deferred, type Runner, type Task, wait } from './task.ts';

interface TrainingPaceInit {
  readonly run: RunConfig;
  /** Steps done in this engine's earlier lives. */
  readonly step: number;
  /** Whether a round has the run's steps and no more: a privacy budget is made for those, and so are equal shares. */
  readonly isFrugal?: boolean;
  /** With a privacy budget: how many of `step` are in no delta yet. */
  readonly unpaidSteps?: number | undefined;
  /** Steps of one order while a delta is being certified; unless given, those that suit the engine's own steps. */
  readonly stepsPerOrder?: number | undefined;
}

interface TrainingPaceComponents {
  readonly trainer: TrainerPort;
  readonly clock: Clock;
  readonly runner: Runner;
  readonly lane: EngineLane;
  readonly host?: Pick<PoolHost, 'holdsUntilMs' | 'merge'> | undefined;
  /** Whether nothing is to be trained now; what is due is sent all the same. Never, unless given. */
  rests?(): boolean;
  /** Whether nothing is to be trained or sent, since the run has converged. Never, unless given. */
  isIdle?(): boolean;
  /** Without a quorum: how many steps may wait for a frugal peer's next delta. */
  offlineStepsMax?(): number | undefined;
  /** What our line carries, and to how many. */
  line(): { readonly uplink: Uplink; readonly peers: number };
  view(): ReplicaView;
  /** Whether the lane has been given all that led to the current view: only then is its head the engine's next one. */
  laneFollowsView(): boolean;
  /** False for a block that the engine did not come to, since a delta is lost. */
  isApplied(block: Cid): boolean;
  onDelta(delta: EncodedDelta): Task;
  onProgress(progress: TrainProgress): void;
  /** What may be given away of the data is given away: the engine trains no more. */
  onBudgetSpent?(refusal: unknown): void;
}

const isBudgetSpent = (error: unknown): boolean => (error as EngineError).code === 'budget-spent';

export class TrainingPace {
  readonly #run: RunConfig;
  readonly #needsWarmup: boolean;
  readonly #isFrugal: boolean;
  readonly #pays: boolean;
  readonly #stepsPerOrder: number;
  readonly #components: TrainingPaceComponents;
  readonly #density: Density;
  /** As in the newest delta: a trainer may take more than the run says. */
  #tokensPerStep: number;
  /** Inner steps of one round at the present speed. */
  #trainingMs: number | undefined;
  /** Inner steps of all lives, as far as we know. */
  #step: number;
  /** How many of them are in earlier deltas; unknown before the engine has said something. */
  #encodedSteps: number | undefined;
  /** What the engine was told to train and has not answered. */
  #ordered = { calls: 0, steps: 0 };
  /** Set by the first look at the view of a peer that has caught up. */
  #warmupLeft: number | undefined;
  #blockedSinceMs: number | undefined;
  /** How often it was told to rest. */
  #rests = 0;
  #encoding = false;
  #awaitsHold = false;
  #hasOrdered = false;
  /** Whether the engine may learn no more of its data. */
  #isSpent = false;
  #running = false;
  /** What the loop waits for: the view changed, the engine answered, or `#lookAtMs` has come. */
  #change: Deferred | undefined;
  #lookAtMs = 0;
  #clearTimer: (() => void) | undefined;
  readonly #stopped = new Cancellation();

  constructor(
    { run, step, isFrugal = false, unpaidSteps, stepsPerOrder = engineStepsPerOrder }: TrainingPaceInit,
    components: TrainingPaceComponents,
  ) {
    this.#run = run;
    this.#components = components;
    this.#needsWarmup = step === 0 && !run.trusted;
    this.#isFrugal = isFrugal;
    this.#stepsPerOrder = stepsPerOrder;
    this.#step = step;
    this.#pays = unpaidSteps !== undefined;
    this.#encodedSteps = unpaidSteps === undefined ? undefined : step - unpaidSteps;
    this.#tokensPerStep = tokensPerStep(run);
    this.#density = new Density(run);
  }

  start(): void {
    this.#running = true;
    this.#components.runner.spawn(this.#loop());
  }

  /** Orders no more steps; those that the engine holds go on. */
  stop(): void {
    this.#running = false;
    this.#clearTimer?.();
    this.#change?.resolve();
    this.#stopped.cancel();
  }

  /** `rests` says something else than before. */
  restChanged(): void {
    const { runner, trainer } = this.#components;
    if (this.#components.rests?.()) {
      this.#rests += 1;
      runner.spawn(wait(trainer.pause()));
    }
    this.#change?.resolve();
  }

  /** The replica's view changed: a delta may be due now, or there may be room to train again. */
  viewChanged(): void {
    if (this.#running && this.#deltaIsDue()) this.#encode();
    this.#change?.resolve();
  }

  get #isHeld(): boolean {
    const { host, clock } = this.#components;
    return host !== undefined && clock.now() < host.holdsUntilMs;
  }

  /** Looks again when the shortest round is over. */
  *#awaitHold(host: Pick<PoolHost, 'holdsUntilMs'>): Task {
    const { clock } = this.#components;
    this.#awaitsHold = true;
    while (this.#running && this.#isHeld) yield* sleep(clock, host.holdsUntilMs - clock.now(), this.#stopped);
    this.#awaitsHold = false;
    this.#change?.resolve();
  }

  get #stepsSinceEncode(): number {
    return this.#encodedSteps === undefined ? 0 : this.#step - this.#encodedSteps;
  }

  /** Deltas may have taken more than was known when an answer was on its way, never less. */
  #noteEncoded(steps: number): void {
    this.#encodedSteps = Math.max(this.#encodedSteps ?? 0, steps);
  }

  /** After the last step nothing more will come: what there is of a round is paid for, and sent. */
  #deltaIsDue(): boolean {
    const stepsDue = this.#isSpent ? 1 : this.#run.round.steps;
    const { role, head } = this.#components.view();
    const mayBeInVain = role === 'guest' && head.height === genesisHeightOf(this.#run) && !this.#run.trusted;
    return (
      !(this.#pays && mayBeInVain) &&
      !this.#encoding &&
      !this.#isHeld &&
      !this.#components.isIdle?.() &&
      this.#warmupLeft === 0 &&
      this.#stepsSinceEncode >= stepsDue &&
      this.#components.laneFollowsView() &&
      this.#components.view().mayContribute
    );
  }

  /** Up to when a delta is due in one go; while its predecessor is being certified in small pieces. */
  #stepsToTrain(): number {
    const { phase, waiting, head } = this.#components.view();
    const { calls, steps: ordered } = this.#ordered;
    const mayTrain = phase === 'running' || (phase === 'syncing' && this.#components.offlineStepsMax?.());
    if (!mayTrain || calls >= trainCallsMax || this.#isSpent || this.#components.rests?.()) return 0;
    if (this.#components.isIdle?.()) return 0;
    const { steps, overlapSteps, viewTimeoutMs } = this.#run.round;
    this.#warmupLeft ??= this.#needsWarmup && head.height > 0 ? newcomerWarmupRounds * steps : 0;
    if (this.#warmupLeft > 0) return Math.max(0, this.#warmupLeft - ordered);
    const isBehind = overlapSteps === 0 && !this.#components.laneFollowsView();
    const isWaiting =
      isBehind || this.#encoding || waiting.some(({ baseHeight }) => baseHeight >= head.height);
    const overlap = this.#isFrugal ? Math.min(steps, overlapSteps) : overlapSteps;
    const left = (isWaiting ? overlap : steps) - this.#stepsSinceEncode - ordered;
    if (left > 0) {
      this.#blockedSinceMs = undefined;
      return isWaiting ? Math.min(left, this.#stepsPerOrder) : left;
    }
    if (calls > 0) return 0;
    if (this.#isFrugal)
      return Math.min(steps, (this.#components.offlineStepsMax?.() ?? 0) - this.#stepsSinceEncode);
    this.#blockedSinceMs ??= this.#components.clock.now();
    return this.#components.clock.now() - this.#blockedSinceMs >= viewTimeoutMs ? 1 : 0;
  }

  /** `#lookAtMs` moves with every event, so the timer is set again only when it fires. */
  #setTimer(): void {
    const timeMs = this.#lookAtMs;
    this.#clearTimer ??= this.#components.clock.at(timeMs, () => {
      this.#clearTimer = undefined;
      if (this.#lookAtMs > timeMs) this.#setTimer();
      else this.#change?.resolve();
    });
  }

  *#loop(): Task {
    const { clock, runner, host } = this.#components;
    while (this.#running) {
      if (host && this.#isHeld && !this.#awaitsHold) runner.spawn(this.#awaitHold(host));
      if (this.#deltaIsDue()) {
        this.#encode();
        yield clock.nextTurn();
        if (!this.#running) return;
      }
      const steps = this.#stepsToTrain();
      if (steps > 0) runner.spawn(this.#train(steps));
      else {
        this.#change = new Deferred();
        this.#lookAtMs = clock.now() + this.#run.round.viewTimeoutMs;
        this.#setTimer();
        yield this.#change;
      }
    }
  }

  *#train(steps: number): Task {
    const { lane, runner } = this.#components;
    this.#ordered.calls += 1;
    this.#ordered.steps += steps;
    const rests = this.#rests;
    try {
      // The replica knows a block before the engine has applied it. A step in between would miss the other peers' deltas.
      // After a crash the engine is behind by whole rounds, whose steps it would repeat.
      if (this.#run.round.overlapSteps === 0 || !this.#hasOrdered) yield* lane.catchUp();
      this.#hasOrdered = true;
      if (this.#running && rests === this.#rests) yield* this.#order(steps);
    } catch (error) {
      if (isBudgetSpent(error)) this.#noteSpent(error);
      else {
        this.#running = false;
        runner.onFailure(error);
      }
    }
    this.#ordered.calls -= 1;
    this.#ordered.steps -= steps;
    this.#change?.resolve();
  }

  *#order(steps: number): Task {
    const { trainer, clock, view, onProgress, offlineStepsMax } = this.#components;
    const [before, rests] = [this.#step, this.#rests];
    const plan = { steps, round: view().head.height, ...view().schedule };
    // Without a quorum the head stays, and the learning rate's schedule must not.
    if (offlineStepsMax?.()) plan.round += Math.floor(this.#stepsSinceEncode / this.#run.round.steps);
    const progress = yield* wait(trainer.train(plan));
    this.#warmupLeft = Math.max(0, (this.#warmupLeft ?? 0) - (progress.step - this.#step));
    this.#step = progress.step;
    this.#noteEncoded(progress.step - progress.stepsSinceEncode);
    const roundTokens = this.#run.round.steps * this.#tokensPerStep;
    if (progress.stepsPerSecond) this.#trainingMs = (1_000 * this.#run.round.steps) / progress.stepsPerSecond;
    else if (progress.tokensPerSecond > 0)
      this.#trainingMs = (1_000 * roundTokens) / progress.tokensPerSecond;
    onProgress(progress);
    // An engine for which nothing is finite tries again now and then: the next blocks may help.
    if (progress.step === before && rests === this.#rests) yield* sleep(clock, stuckRestMs, this.#stopped);
  }

  /** Told once, though orders may have waited. */
  #noteSpent(refusal: unknown): void {
    if (this.#isSpent) return;
    this.#isSpent = true;
    this.#components.onBudgetSpent?.(refusal);
  }

  /** What the engine has gives no delta, since it was given up, changes nothing, or may not be told: all else goes on. */
  #noteNoDelta(error: unknown): void {
    const { code } = error as EngineError;
    if (isBudgetSpent(error)) this.#noteSpent(error);
    else if (code !== 'not-finite' && code !== 'nothing-to-encode') throw error;
    this.#noteEncoded(this.#step);
    this.#encoding = false;
    this.#change?.resolve();
  }

  /** The engine has kept its steps. The lane stays free meanwhile, so the peer votes. */
  *#encodeLater(): Task {
    yield* sleep(this.#components.clock, heldRetryMs, this.#stopped);
    this.#encoding = false;
    this.viewChanged();
  }

  #encode(): void {
    const { lane, view } = this.#components;
    this.#encoding = true;
    this.#blockedSinceMs = undefined;
    lane.enqueue(this.#contribute(view().head));
  }

  *#contribute(head: ReplicaView['head']): Task {
    const { trainer, isApplied, view, line, host, runner, onDelta } = this.#components;
    // What was in the lane before may have announced a delta of an earlier life for this head.
    if (!isApplied(head.block) || !view().mayContribute) {
      this.#encoding = false;
      return;
    }
    const { uplink, peers } = line();
    const k = this.#density.next(uplink, peers, this.#trainingMs, view().members.length);
    const encodedSteps = this.#encodedSteps ?? 0;
    let delta: EncodedDelta;
    try {
      const from = { base: head.block, baseHeight: head.height, k };
      delta = yield* host?.merge((pool) => trainer.encode({ ...from, ...(pool.length > 0 && { pool }) })) ??
        wait(trainer.encode(from));
    } catch (error) {
      if ((error as Partial<EngineError>).facts?.heldFile) return runner.spawn(this.#encodeLater());
      return this.#noteNoDelta(error);
    }
    this.#density.note(delta.bytes.length);
    this.#tokensPerStep = delta.tokens / delta.steps;
    this.#noteEncoded(encodedSteps + delta.steps);
    yield* onDelta(delta);
    this.#encoding = false;
    this.viewChanged();
  }
}

/** A volunteer's training: once per block while it has a place, until the run's steps are done or the host is about to merge. */

import type { Cid, EngineError } from '@murmuration/base';
import type { EncodedDelta } from '@murmuration/delta';
import { sleep } from '../clock.ts';
import { stuckRestMs } from '../defaults.ts';
import type { EngineLane } from '../engine-lane.ts';
import type { Hooks, ParametersPort, Storage, TrainerPort } from '../ports.ts';
import { Deferred, type Task, wait } from '../task.ts';
import { sendMarginShare, trainingShareMin } from './defaults.ts';
import type { VolunteerInit } from './hosts.ts';
import type { FormerVolunteers } from './messages.ts';
import { type Place, type PlaceComponents, PlaceKeeper } from './place-keeper.ts';
import type { VolunteerStatus } from './ports.ts';

export interface VolunteerComponents extends PlaceComponents, Pick<Hooks, 'onProgress' | 'onBudgetSpent'> {
  readonly trainer: TrainerPort;
  readonly parameters: Pick<ParametersPort, 'expire'>;
  readonly storage: Pick<Storage, 'putBlob'>;
  readonly lane: EngineLane;
  /** Whether the engine stands at the view's head, once the lane is empty. */
  laneFollowsView(): boolean;
  isApplied(block: Cid): boolean;
  /** The delta is about to leave. */
  onOffer(delta: EncodedDelta): void;
}

const nothing = { steps: 0, tokens: 0 };

export class Volunteer {
  readonly #run: VolunteerInit['run'];
  readonly #components: VolunteerComponents;
  readonly #keeper: PlaceKeeper;
  #change: Deferred | undefined;
  #baseHeight = -1;
  #steps = 0;
  /** Of refused deltas, whose work the next one carries. */
  #carried = nothing;
  /** What the last delta took to encode and upload. */
  #sendMs = 0;
  #budgetRefusal: unknown;
  #isTraining = false;

  constructor(init: VolunteerInit, components: VolunteerComponents) {
    this.#run = init.run;
    this.#components = components;
    this.#keeper = new PlaceKeeper(init, components, () => {
      if (this.#isTraining && !this.#keeper.place) this.#pause();
      this.viewChanged();
    });
  }

  get status(): VolunteerStatus {
    return this.#keeper.status;
  }

  get formerVolunteers(): FormerVolunteers | undefined {
    return this.#keeper.place?.former;
  }

  /** A host may have merged the deltas that were `sent` before a restart, so they are never offered again. */
  start(sent: readonly Pick<EncodedDelta, 'blob'>[] = []): void {
    const { runner } = this.#components;
    runner.spawn(this.#keeper.run());
    runner.spawn(this.#loop(sent));
  }

  stop(): void {
    this.#components.runner.spawn(this.#keeper.leave());
  }

  viewChanged(): void {
    this.#change?.resolve();
  }

  restChanged(): void {
    if (this.#components.rests()) this.#pause();
    this.viewChanged();
  }

  *#loop(sent: readonly Pick<EncodedDelta, 'blob'>[]): Task {
    const { pool, clock, stopped, onBudgetSpent } = this.#components;
    for (const { blob } of sent) yield pool.handOver(blob);
    while (!stopped.isCancelled && !this.#budgetRefusal) {
      yield* this.#tolerant(this.#train(yield* this.#turn()));
      if (this.#steps > 0 || this.#budgetRefusal) yield* this.#tolerant(this.#send(yield* this.#turn()));
      else yield* sleep(clock, stuckRestMs, stopped);
    }
    if (this.#budgetRefusal) onBudgetSpent?.(this.#budgetRefusal);
  }

  /** Waits until a delta at the engine's block would count. */
  *#turn(): Task<Place> {
    const { lane, view, rests, stopped, laneFollowsView, isApplied } = this.#components;
    for (;;) {
      while (!lane.isEmpty) {
        yield* lane.catchUp();
        yield;
      }
      const { place } = this.#keeper;
      const { phase, head, end } = view();
      const isReady =
        phase === 'running' && laneFollowsView() && isApplied(head.block) && !rests() && !stopped.isCancelled;
      const isOpen = head.height > this.#baseHeight && head.height < end.rounds;
      if (place && isReady && isOpen && head.height >= place.height) return place;
      this.#change = new Deferred();
      yield this.#change;
    }
  }

  *#train({ dueMs }: Place): Task {
    const { clock, rests } = this.#components;
    const { pools, round } = this.#run;
    const endMs = Math.max(
      dueMs - this.#sendMs - sendMarginShare * pools.roundMs,
      clock.now() + trainingShareMin * pools.roundMs,
    );
    const startMs = clock.now();
    yield* this.#order(1);
    // A step that has begun is finished.
    const lastStartMs = endMs - (clock.now() - startMs);
    if (this.#steps >= round.steps || clock.now() >= lastStartMs || rests() || !this.#keeper.place) return;
    const clearTimer = clock.at(lastStartMs, () => this.#pause());
    this.#isTraining = true;
    try {
      yield* this.#order(round.steps - this.#steps);
    } finally {
      clearTimer();
      this.#isTraining = false;
    }
  }

  #pause(): void {
    const { runner, trainer } = this.#components;
    runner.spawn(wait(trainer.pause()));
  }

  *#order(steps: number): Task {
    const { trainer, view, onProgress } = this.#components;
    const progress = yield* wait(trainer.train({ steps, round: view().head.height, ...view().schedule }));
    this.#steps = progress.stepsSinceEncode;
    onProgress?.(progress);
  }

  /** Only a refusal brings a delta's work back: without a reply it may have been merged, and nothing counts twice. */
  *#send({ host }: Place): Task {
    const { trainer, parameters, storage, pool, clock, view, onOffer } = this.#components;
    const { block: base, height: baseHeight } = view().head;
    const startMs = clock.now();
    this.#baseHeight = baseHeight;
    this.#steps = 0;
    const delta = yield* wait(trainer.encode({ base, baseHeight }));
    const { blob, bytes } = delta;
    yield storage.putBlob(blob, bytes);
    onOffer(delta);
    const work = { steps: this.#carried.steps + delta.steps, tokens: this.#carried.tokens + delta.tokens };
    const reply = yield* this.#keeper.offer(host, {
      kind: 'offer',
      base,
      baseHeight,
      blob,
      blobBytes: bytes.length,
      ...work,
    });
    const isRefused = reply?.kind === 'refused';
    this.#carried = isRefused ? work : nothing;
    this.#sendMs = clock.now() - startMs;
    yield isRefused ? parameters.expire(blob) : pool.handOver(blob);
  }

  /** The engine may have no delta to give, and that is no failure. */
  *#tolerant(task: Task): Task {
    try {
      yield* task;
    } catch (error) {
      const { code } = error as EngineError;
      if (code === 'budget-spent') this.#budgetRefusal = error;
      else if (code !== 'not-finite' && code !== 'nothing-to-encode') throw error;
    }
  }
}

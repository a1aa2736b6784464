/** Performs those effects that change the engine's parameters, each in its turn in the lane. */
import type { Cid, RunConfig } from '@murmuration/base';
import type { AggregationInput, Block, ReplicaEvent } from '@murmuration/protocol';
import { Cancellation } from './cancellation.ts';
import { within } from './clock.ts';
import { applyLoadMaxMs, deltaLoadsMax, executeLoadMaxMs, loadedBytesPerWait } from './defaults.ts';
import type { EngineLane } from './engine-lane.ts';
import { isMissingBlob } from './fetching/blob-transfer.ts';
import type { CatchUp } from './fetching/catch-up.ts';
import { loadDeltas } from './fetching/load-deltas.ts';
import type { BlobBody, CatchUpEvent, EffectOf, Ports, Snapshot } from './ports.ts';
import { type Pending, type Runner, type Task, wait } from './task.ts';

interface EngineDriverComponents extends Pick<Ports, 'parameters' | 'storage' | 'transport' | 'clock'> {
  readonly run: RunConfig;
  readonly runner: Runner;
  readonly lane: EngineLane;
  readonly catchUp: CatchUp;
  readonly stopped: Cancellation;
  /** The newest delta that the engine had made and not seen in a block when it opened. */
  readonly newest?: Cid | undefined;
  /** How long an `apply` waits for its deltas; a test is less patient. */
  readonly applyLoadMs?: number;
  post(event: ReplicaEvent): void;
  onEvent(event: CatchUpEvent): void;
  /** The engine stands at this final block, and stays there until the promise resolves. */
  onSettled?(block: Block): Pending<void> | undefined;
}

type EngineEffect = EffectOf<
  'execute' | 'apply' | 'undo' | 'settle' | 'fork' | 'provision' | 'rewind' | 'expire' | 'install'
>;

const ownInputs = ({ block, own }: EffectOf<'apply'>): AggregationInput[] =>
  block.execution.inputs.filter(({ contribution }) => own.includes(contribution));

export class EngineDriver {
  readonly #components: EngineDriverComponents;
  /** Of applied blocks that are not final yet; `undefined` while one is being made. */
  readonly #snapshots = new Map<Cid, Snapshot | undefined>();
  #hasIncludedNewest = false;
  /**
   * Blocks that the engine did not come to, because a delta of the first of them is lost, and what they took of ours;
   * an install ends that.
   */
  readonly #unapplied = new Map<Cid, { readonly height: number; readonly own: EffectOf<'install'>['own'] }>();
  /** The newest block that was applied here, while the engine stands at it. */
  #head: Cid | undefined;
  #installing: { readonly block: Cid; readonly cancellation: Cancellation } | undefined;

  constructor(components: EngineDriverComponents) {
    this.#components = components;
  }

  /** Whether a block that was applied here includes that delta. */
  get hasIncludedNewest(): boolean {
    return this.#hasIncludedNewest;
  }

  /** Whether the engine has come, or will come, to a block that was to be applied. */
  isApplied(block: Cid): boolean {
    return !this.#unapplied.has(block);
  }

  /** Does what cannot wait, and queues the rest. */
  perform(effect: EngineEffect): void {
    const { storage, lane, newest, stopped } = this.#components;
    switch (effect.kind) {
      case 'apply':
        storage.retainDeltas?.(
          effect.block.height,
          effect.block.execution.inputs.map(({ blob }) => blob),
        );
        if (ownInputs(effect).some(({ blob }) => blob === newest)) this.#hasIncludedNewest = true;
        break;
      case 'undo':
        this.#snapshots.delete(effect.block);
        break;
      case 'settle':
        storage.putEntry(effect.entry);
        if (effect.state) storage.putState(effect.block.height, effect.state);
        if (!effect.applied) return;
        break;
      case 'provision':
        this.#snapshots.delete(effect.block.id);
        if (!effect.applied) return;
        break;
      // A wish for a newer block replaces one that nobody could fulfil; asked again for the same, the download goes on.
      case 'install':
        if (this.#installing?.block === effect.block) return;
        this.#installing?.cancellation.cancel();
        this.#installing = { block: effect.block, cancellation: new Cancellation(stopped) };
        lane.enqueue(this.#install(effect, this.#installing.cancellation));
        return;
    }
    lane.enqueue(this.#inTurn(effect));
  }

  *#inTurn(effect: Exclude<EngineEffect, { kind: 'install' }>): Task {
    const { parameters, post } = this.#components;
    switch (effect.kind) {
      case 'execute':
        return yield* this.#execute(effect);
      case 'apply':
        return yield* this.#apply(effect);
      case 'settle':
        return yield* this.#settle(effect.block);
      case 'undo':
        this.#head = undefined;
        if (this.isApplied(effect.block)) yield parameters.undo(effect.block);
        return;
      case 'fork':
        if (this.isApplied(effect.block)) yield parameters.fork(effect.block);
        return;
      case 'provision':
        if (this.isApplied(effect.block.id)) yield parameters.settle(effect.block.id);
        return;
      case 'expire':
        yield parameters.expire(effect.blob);
        return;
      case 'rewind': {
        const { block, height, tensors, carry } = effect;
        this.#head = undefined;
        yield parameters.rewind({ block, height, tensors, carry });
        this.#unapplied.clear();
        post({ kind: 'rewound', block });
      }
    }
  }

  /** The deltas of a block; `undefined` when one of them, or one of an earlier block, could not be had in time. */
  *#load(inputs: readonly AggregationInput[], timeMs: number): Task<ReadonlyMap<Cid, BlobBody> | undefined> {
    if (this.#unapplied.size > 0) return undefined;
    const { clock, stopped } = this.#components;
    const bytes = inputs.reduce((sum, { blobBytes }) => sum + blobBytes, 0);
    const durationMs = timeMs * Math.max(1, bytes / loadedBytesPerWait);
    return yield* within(clock, durationMs, stopped, (late) => loadDeltas(inputs, this.#components, late));
  }

  /** Calls the engine with a block's deltas, and again if one was pruned meanwhile. `undefined` as for `#load`. */
  *#withDeltas<Result>(
    inputs: readonly AggregationInput[],
    timeMs: number,
    call: (blobs: ReadonlyMap<Cid, BlobBody>) => Pending<Result>,
  ): Task<{ readonly result: Result } | undefined> {
    for (let attempt = 0; attempt < deltaLoadsMax; attempt++) {
      const blobs = yield* this.#load(inputs, timeMs);
      try {
        return blobs && { result: yield* wait(call(blobs)) };
      } catch (error) {
        if (!isMissingBlob(error)) throw error;
      }
    }
    return undefined;
  }

  /** An execution whose deltas are gone must not hold up the changes behind it: the replica asks again. */
  *#execute({ request, execution }: EffectOf<'execute'>): Task {
    const { parameters, post } = this.#components;
    const done = yield* this.#withDeltas(execution.inputs, executeLoadMaxMs, (blobs) =>
      parameters.execute(execution, blobs),
    );
    post({ kind: 'executed', request, tensors: done?.result });
  }

  /** A block whose deltas are gone is left out, with all that follow it: the replica then takes a snapshot instead. */
  *#apply(effect: EffectOf<'apply'>): Task {
    const { run, parameters, post, applyLoadMs = applyLoadMaxMs } = this.#components;
    const { id, height, execution } = effect.block;
    const own = ownInputs(effect);
    const ownBlobs = own.map(({ blob }) => blob);
    const done = yield* this.#withDeltas(execution.inputs, applyLoadMs, (blobs) =>
      parameters.apply(id, execution, blobs, ownBlobs, effect.carried ?? false),
    );
    if (!done) {
      const isFirst = this.#unapplied.size === 0;
      this.#unapplied.set(id, { height, own });
      if (isFirst) post({ kind: 'unapplied', block: id, height });
      return;
    }
    this.#head = id;
    if (height % run.snapshotEvery !== 0) return;
    this.#snapshots.set(id, undefined);
    const snapshot = yield* wait(parameters.snapshot());
    if (this.#snapshots.has(id)) this.#snapshots.set(id, snapshot);
  }

  *#settle(block: Block): Task {
    const { parameters, storage, onSettled } = this.#components;
    if (!this.isApplied(block.id)) return;
    yield parameters.settle(block.id);
    const snapshot = this.#snapshots.get(block.id);
    this.#snapshots.delete(block.id);
    if (snapshot) yield storage.adoptSnapshot(snapshot);
    if (this.#head === block.id) yield onSettled?.(block);
  }

  *#install(effect: EffectOf<'install'>, cancellation: Cancellation): Task {
    const { run, catchUp, onEvent } = this.#components;
    const bytes = 4 * run.initial.parameters;
    const skipped = [...this.#unapplied.values()].filter(({ height }) => height <= effect.height);
    const own = [...effect.own, ...skipped.flatMap((unapplied) => unapplied.own)];
    this.#head = undefined;
    const done = yield* catchUp.install({ ...effect, own }, bytes, cancellation);
    cancellation.cancel();
    if (done) this.#unapplied.clear();
    if (this.#installing?.cancellation === cancellation) this.#installing = undefined;
    if (done) onEvent({ kind: 'installed', round: effect.height, bytes });
  }
}

/**
 * A trainer without a model. Each peer pulls θ_local towards its own target; what it moved is encoded, announced, taken
 * by blocks and undone with the production code of `@murmuration/delta`, in the order of calls that the real engine
 * demands. So the name of θ is a hash of real values, and two histories that differ in one bit are told apart.
 *
 * θ is what blocks make and everybody has; θ_local is what training moves; the residual e is what no delta has said yet.
 * D = θ − θ_local without the deltas Δ̂ that are on their way. A delta says of β·e + D what it has room for, the rest is
 * the new e; when a block takes it, clip·Δ̂ leaves θ_local. Beside the values `ahead` says which pieces of work
 * (work-book.ts) are in θ_local and not in θ, and how often.
 */
import { type Cid, nameBlob, type PeerId, type Random, type RunConfig, undoMax } from '@murmuration/base';
import {
  addSparse,
  type aggregate,
  DeltaError,
  type DeltaHeader,
  deltaNorm,
  denseOf,
  type Executed,
  encodeDelta,
  execute,
  headerOf,
  revertUpdate,
  type SparseDelta,
} from '@murmuration/delta';
import type { Block, BlockId, ContributionDraft, Execution } from '@murmuration/protocol';
import { nameParameters } from '../run.ts';
import { type Checkpoint, copyCheckpoint, type OwnInclusion, type Stand } from './checkpoint.ts';
import type { DeltaReader } from './delta-reader.ts';
import { add, noPieces, type WorkBook } from './work-book.ts';

interface TrainerInit {
  readonly self: PeerId;
  readonly run: RunConfig;
  readonly runDigest: Uint8Array;
  /** Where this peer's data pull θ. */
  readonly target: Float32Array;
  readonly random: Random;
  /** What a liar says in place of its own work, when the others said that in the newest block. */
  readonly says?: ((own: Float32Array, others: readonly Float32Array[]) => Float32Array) | undefined;
  /** The bytes of a delta that came with the call. */
  blobOf(blob: Cid): Uint8Array | undefined;
  readonly reader: DeltaReader;
  /** Which pieces of work deltas and blocks say. */
  readonly book: WorkBook;
  /** A mutant's sum of deltas. */
  readonly aggregate?: typeof aggregate | undefined;
  /** Is told of every call that a real engine would refuse. */
  complain(problem: string): void;
}

/** Share of the way to its target that a step goes, and how far noise throws it. */
const stepRate = 0.05;
const stepNoise = 0.01;

const nothing = { indices: new Uint32Array(), values: new Float32Array() };

/** Mean of the squared distances per value. */
export function distance(a: Float32Array, b: Float32Array): number {
  let sum = 0;
  for (let i = 0; i < a.length; i++) sum += ((a[i] as number) - (b[i] as number)) ** 2;
  return sum / a.length;
}

export class Trainer {
  readonly state: Checkpoint;
  readonly #init: TrainerInit;
  /** What others said in the newest block; only liars keep it. */
  #heard: readonly Float32Array[] = [];

  constructor(init: TrainerInit, from: Checkpoint) {
    this.#init = init;
    this.state = copyCheckpoint(from);
  }

  step(): void {
    const { target, random } = this.#init;
    const { local } = this.state;
    for (let i = 0; i < local.length; i++) {
      const pull = stepRate * ((target[i] as number) - (local[i] as number));
      local[i] = (local[i] as number) + pull + stepNoise * (random.unit() - 0.5);
    }
  }

  /** What was trained since the last delta becomes a weighted mean of itself and these. */
  merge(own: number, addends: readonly { readonly delta: SparseDelta; readonly weight: number }[]): void {
    const { theta, local, sent } = this.state;
    const start = theta.slice();
    for (const { delta } of sent) addSparse(start, delta, -1);
    local.set(start.map((value, i) => value + own * ((local[i] as number) - value)));
    for (const { delta, weight } of addends) addSparse(local, delta, -weight);
  }

  /** What was trained since the last time is a new piece of work. */
  encode(
    tokens: number,
    steps: number,
    k = this.#init.run.delta.k,
  ): ContributionDraft & { readonly bytes: Uint8Array } {
    const { self, run, runDigest, reader, book, says, target } = this.#init;
    const { theta, local, residual, stand, sent, ahead } = this.state;
    for (const { delta } of sent) addSparse(local, delta, 1);
    for (let i = 0; i < theta.length; i++) {
      const difference = (theta[i] as number) - (local[i] as number);
      residual[i] = run.delta.feedback * (residual[i] as number) + difference;
      local[i] = theta[i] as number;
    }
    for (const { delta } of sent) addSparse(local, delta, -1);
    const { block: base, height: baseHeight } = stand;
    const bytes = this.#bytesOf(headerOf(runDigest, { author: self, base }), k);
    const { cid: blob } = nameBlob(bytes);
    const delta = reader.read(bytes, { author: self, base });
    if (delta) {
      const own = this.#ownOf(delta);
      for (const vector of [residual, local]) addSparse(vector, own, -1);
      this.state.sent = [...sent, { blob, delta: own }];
      if (says) residual.fill(0);
    }
    const norm = delta ? deltaNorm(delta) : 0;
    const loss = distance(local, target);
    const unsaid = sent.reduce((sum, each) => add(sum, book.piecesOf(each.blob), -1), ahead);
    this.state.ahead = add(add(ahead, unsaid, -1), book.announce(blob, self, unsaid));
    return { base, baseHeight, blob, blobBytes: bytes.length, norm, tokens, steps, loss, bytes };
  }

  execute(execution: Execution): Cid | undefined {
    const { parent, height } = execution;
    const values = this.#thetaAfter(parent);
    if (!values) this.#init.complain(`execute on ${parent} of height ${height - 1}, which is not applied`);
    return values && this.#executeOn(values, execution)?.tensors;
  }

  /**
   * `own` are our blobs in the block: what they say leaves the local parameters. With `carried` the local
   * parameters stay: what the block says is in them already.
   */
  apply(block: Block, own: readonly Cid[], carried = false): void {
    const { self, book, says, complain } = this.#init;
    const { state } = this;
    const { id, height, parent, execution } = block;
    const before = state.stand;
    if (before.block !== parent)
      complain(`apply ${height} on ${parent}, but the trainer is at ${before.height}`);
    book.note(block);
    if (says)
      this.#heard = execution.inputs
        .filter(({ author }) => author !== self)
        .flatMap((input) => this.#decode(input) ?? [])
        .map(denseOf);
    const executed = this.#move(() => this.#executeOn(state.theta, execution), carried);
    const { tensors = before.tensors, undo = nothing } = executed ?? {};
    const included = execution.inputs.flatMap((input) => {
      const isOurs = own.includes(input.blob) || state.sent.some(({ blob }) => blob === input.blob);
      const delta = isOurs && this.#decode(input);
      return delta ? [this.#includeOwn(input.blob, input.clip, this.#ownOf(delta))] : [];
    });
    const mine = included.reduce((sum, { blob }) => add(sum, book.piecesOf(blob)), noPieces);
    const taken = carried ? add(mine, book.between(parent, id)) : mine;
    state.ahead = add(state.ahead, taken, -1);
    state.stand = { block: id, height, tensors };
    state.applied = [...state.applied, { ...state.stand, undo, before, carried, own: included, taken }];
    if (state.applied.filter((each) => each.undo.indices.length > 0).length > undoMax)
      complain(`apply ${height}: more blocks than the engine can undo`);
    if (tensors !== block.tensors) complain(`apply ${height}: θ does not match the header`);
  }

  undo(block: BlockId): void {
    const { state } = this;
    const last = state.applied.at(-1);
    state.applied = state.applied.slice(0, -1);
    if (last?.block !== block) {
      this.#init.complain(`undo ${block}, but the trainer is at ${last?.block}`);
      return;
    }
    this.#move(() => revertUpdate(state.theta, last.undo), last.carried);
    for (const { blob, delta, clip, wasSent } of last.own.toReversed()) {
      addSparse(state.local, delta, -clip);
      if (wasSent) state.sent = [{ blob, delta }, ...state.sent];
    }
    state.ahead = add(state.ahead, last.taken);
    state.stand = last.before;
    if (nameParameters(state.theta) !== state.stand.tensors)
      this.#init.complain(`undo ${last.height}: θ is not restored bit for bit`);
  }

  settle(block: BlockId): void {
    const index = this.state.applied.findIndex((record) => record.block === block);
    if (index !== 0) this.#init.complain(`settle ${block}, which is not the oldest applied block`);
    this.state.applied = this.state.applied.slice(index + 1);
  }

  /** The next delta says again what this one did. */
  expire(blob: Cid): void {
    this.state.sent = this.state.sent.filter((each) => each.blob !== blob);
  }

  /** A sent delta leaves the local parameters. Its pieces stay `ahead`: the judge follows them apart. */
  handOver(blob: Cid): void {
    for (const sent of this.state.sent) if (sent.blob === blob) this.#includeOwn(blob, 1, sent.delta);
  }

  /** Keeps θ where it stands. */
  fork(): void {
    this.state.forked = { stand: this.state.stand, theta: this.state.theta.slice() };
  }

  /** Goes back to what `fork` kept: with `carry` the local parameters stay. */
  rewind(to: Stand, carry: boolean): void {
    const { theta, forked, stand, applied, ahead } = this.state;
    if (forked?.stand.block !== to.block || applied.length > 0) {
      this.#init.complain(`rewind to ${to.height}, which was not kept, or with blocks applied`);
      return;
    }
    this.#move(() => theta.set(forked.theta), carry);
    if (carry) this.state.ahead = add(ahead, this.#init.book.between(to.block, stand.block));
    this.state.stand = to;
    this.state.sent = [];
  }

  install(
    at: Stand,
    values: Float32Array,
    own: readonly { readonly blob: Cid; readonly clip: number }[],
  ): void {
    const { state } = this;
    for (const { blob, delta } of state.sent) {
      const clip = own.find((each) => each.blob === blob)?.clip;
      if (clip === undefined) continue;
      this.#includeOwn(blob, clip, delta);
      state.ahead = add(state.ahead, this.#init.book.piecesOf(blob), -1);
    }
    this.#move(() => state.theta.set(values), false);
    state.stand = at;
    state.applied = [];
  }

  /** What a delta of ours takes out of θ_local: of a lie nothing, since it was never in there. */
  #ownOf(delta: SparseDelta): SparseDelta {
    return this.#init.says ? { ...delta, ...nothing } : delta;
  }

  /** The delta of an honest peer, and of a liar that says nothing which has an encoding. */
  #bytesOf(header: DeltaHeader, k: number): Uint8Array {
    const { run, says } = this.#init;
    const settings = { k, bits: run.delta.bits };
    if (says && this.#heard.length > 0)
      try {
        return encodeDelta(says(this.state.residual, this.#heard), header, settings);
      } catch (error) {
        if (!(error instanceof DeltaError)) throw error;
      }
    return encodeDelta(this.state.residual, header, settings);
  }

  /** A delta that a block says; `undefined`, and a complaint, where it is not at hand. */
  #decode(input: Execution['inputs'][number]): SparseDelta | undefined {
    const { blobOf, reader, complain } = this.#init;
    const bytes = blobOf(input.blob);
    const delta = bytes && reader.read(bytes, input);
    if (!delta) complain(`the delta ${input.blob} is executed and ${bytes ? 'invalid' : 'not held'}`);
    return delta;
  }

  /** What an execution makes of values of θ, in place; nothing where a delta is not at hand. */
  #executeOn(values: Float32Array, execution: Execution): Executed | undefined {
    const { run, aggregate } = this.#init;
    const deltas = execution.inputs.map((input) => this.#decode(input));
    return deltas.every((delta) => delta !== undefined)
      ? execute(values, execution, deltas, { aggregation: run.aggregation, aggregate })
      : undefined;
  }

  /** θ after a block: the newest one, or one that can be gone back to. */
  #thetaAfter(block: BlockId): Float32Array | undefined {
    const { stand, theta, applied } = this.state;
    const values = theta.slice();
    if (block === stand.block) return values;
    for (const record of applied.toReversed()) {
      revertUpdate(values, record.undo);
      if (record.before.block === block) return values;
    }
    return undefined;
  }

  /** θ moves, and θ_local by as much, unless that is `carried`. */
  #move<Result>(change: () => Result, carried: boolean): Result {
    if (carried) return change();
    const { theta, local } = this.state;
    const before = theta.slice();
    const result = change();
    for (let i = 0; i < theta.length; i++)
      local[i] = (local[i] as number) + ((theta[i] as number) - (before[i] as number));
    return result;
  }

  /** What a block took of ours leaves θ_local. */
  #includeOwn(blob: Cid, clip: number, delta: SparseDelta): OwnInclusion {
    const wasSent = this.state.sent.some((each) => each.blob === blob);
    this.expire(blob);
    addSparse(this.state.local, delta, clip);
    return { blob, delta, clip, wasSent };
  }
}

/**
 * A trainer without a model. Each peer pulls θ_local towards its own target; what it moved is encoded, announced, taken
 * by blocks and undone with the production code of `@murmuration/delta`, in the order of calls that the real engine
 * demands. So the name of θ is a hash of real values, and two histories that differ in one bit are told apart.
 */
import { type Cid, digestOfCid, nameBlob, publicKeyOf, undoMax } from '@murmuration/base';
import {
  DeltaError,
  type DeltaHeader,
  deltaNorm,
  denseOf,
  encodeDelta,
  revertUpdate,
  type SparseDelta,
  subtractDelta,
} from '@murmuration/delta';
import type { Block, BlockId, Execution } from '@murmuration/protocol';
import { nameParameters } from '../run.ts';
import {
  advance,
  aheadIn,
  type Checkpoint,
  checkpointOf,
  decode,
  type Encoded,
  executeOn,
  expire,
  includeOwn,
  leave,
  rebase,
  type Stand,
  type Trained,
  type TrainerInit,
  takeBack,
  thetaAfter,
  trainedFrom,
} from './trained.ts';
import { add, noPieces, type Pieces } from './work-book.ts';

interface Addend {
  readonly delta: SparseDelta;
  readonly weight: number;
}

export interface Trainer {
  readonly stand: Stand;
  readonly undoable: readonly Stand[];
  /** Deltas on their way into a block. */
  readonly sent: readonly { readonly blob: Cid }[];
  readonly theta: Float32Array;
  /** Pieces of work that θ_local has and θ would not have without the blocks that can be undone. */
  readonly ahead: Pieces;
  /** θ after a block, if it is the newest one or can be gone back to. */
  thetaAfter(block: BlockId): Float32Array | undefined;
  checkpoint(): Checkpoint;
  train(steps: number): void;
  /** What was trained since the last delta becomes a weighted mean of itself and these. */
  merge?(own: number, addends: readonly Addend[]): void;
  encode(tokens: number, steps: number, k?: number): Encoded;
  execute(execution: Execution): Cid | undefined;
  /**
   * `own` are our blobs in the block: what they say leaves the local parameters. With `carried` the local
   * parameters stay: what the block says is in them already.
   */
  apply(block: Block, own: readonly Cid[], carried?: boolean): void;
  /** Keeps θ where it stands, and goes back to it: with `carry` the local parameters stay. */
  fork(): void;
  rewind(to: Stand, carry: boolean): void;
  undo(block: BlockId): void;
  settle(block: BlockId): void;
  expire(blob: Cid): void;
  /** A sent delta leaves the local parameters. Its pieces stay `ahead`: the judge follows them apart. */
  handOver?(blob: Cid): void;
  install(stand: Stand, values: Float32Array, own: readonly { blob: Cid; clip: number }[]): void;
}

/** Share of the way to its target that a step goes, and how far noise throws it. */
const stepRate = 0.05;
const stepNoise = 0.01;

export const firstCheckpoint = (stand: Stand, theta: Float32Array): Checkpoint => ({
  theta,
  local: theta,
  residual: new Float32Array(theta.length),
  stand,
  applied: [],
  sent: [],
  draft: undefined,
  forked: undefined,
  ahead: noPieces,
});

/** Mean of the squared distances per value. */
export function distance(a: Float32Array, b: Float32Array): number {
  let sum = 0;
  for (let i = 0; i < a.length; i++) sum += ((a[i] as number) - (b[i] as number)) ** 2;
  return sum / a.length;
}

/** A trainer that goes on from a checkpoint. */
export function createTrainer(init: TrainerInit, from: Checkpoint): Trainer {
  const trained = trainedFrom(init, from);
  return {
    get stand() {
      return trained.stand;
    },
    get undoable() {
      return trained.applied;
    },
    get sent() {
      return trained.sent;
    },
    get ahead() {
      return aheadIn(trained);
    },
    theta: trained.theta,
    checkpoint: () => checkpointOf(trained),
    train: (steps) => train(trained, steps),
    merge: (own, addends) => merge(trained, own, addends),
    encode: (tokens, steps, k = init.k) => encode(trained, tokens, steps, k),
    thetaAfter: (block) => thetaAfter(trained, block),
    execute: (execution) => execute(trained, execution),
    apply: (block, own, carried = false) => apply(trained, block, own, carried),
    undo: (block) => undo(trained, block),
    settle: (block) => settle(trained, block),
    expire: (blob) => expire(trained, blob),
    handOver(blob) {
      for (const sent of trained.sent) if (sent.blob === blob) includeOwn(trained, blob, 1, sent.delta);
    },
    fork() {
      trained.forked = { stand: trained.stand, theta: trained.theta.slice() };
    },
    rewind: (to, carry) => rewind(trained, to, carry),
    install: (stand, values, own) => install(trained, stand, values, own),
  };
}

function train({ init: { target, random }, local }: Trained, steps: number): void {
  for (let step = 0; step < steps; step++)
    for (let i = 0; i < local.length; i++) {
      const pull = stepRate * ((target[i] as number) - (local[i] as number));
      local[i] = (local[i] as number) + pull + stepNoise * (random.unit() - 0.5);
    }
}

function merge({ theta, local, sent }: Trained, own: number, addends: readonly Addend[]): void {
  const start = theta.slice();
  for (const { delta } of sent) subtractDelta(start, delta, 1, start);
  local.set(start.map((value, i) => value + own * ((local[i] as number) - value)));
  for (const { delta, weight } of addends) subtractDelta(local, delta, weight, local);
}

/** What a delta of ours takes out of θ_local: of a lie nothing, since it was never in there. */
const ownOf = ({ says }: TrainerInit, delta: SparseDelta): SparseDelta =>
  says ? { ...delta, indices: new Uint32Array(), values: new Float32Array() } : delta;

/** The delta of an honest peer, and of a liar that says nothing which has an encoding. */
function bytesOf({ init, residual, heard }: Trained, header: DeltaHeader, k: number): Uint8Array {
  const settings = { k, bits: init.bits };
  if (init.says && heard.length > 0)
    try {
      return encodeDelta(init.says(residual, heard), header, settings);
    } catch (error) {
      if (!(error instanceof DeltaError)) throw error;
    }
  return encodeDelta(residual, header, settings);
}

/** What was trained since the last time is a new piece of work. */
function encode(trained: Trained, tokens: number, steps: number, k: number): Encoded {
  const { init, theta, local, residual, stand, sent } = trained;
  const { self, reader, book } = init;
  for (const { delta } of sent) subtractDelta(local, delta, -1, local);
  for (let i = 0; i < theta.length; i++) {
    const difference = (theta[i] as number) - (local[i] as number);
    residual[i] = init.feedback * (residual[i] as number) + difference;
    local[i] = theta[i] as number;
  }
  for (const { delta } of sent) subtractDelta(local, delta, 1, local);
  const { block: base, height: baseHeight } = stand;
  const header = { runDigest: init.runDigest, base: digestOfCid(base), author: publicKeyOf(self) };
  const bytes = bytesOf(trained, header, k);
  const { cid: blob } = nameBlob(bytes);
  const delta = reader.read(bytes, { author: self, base });
  if (delta) {
    const own = ownOf(init, delta);
    for (const vector of [residual, local]) subtractDelta(vector, own, 1, vector);
    trained.sent = [...sent, { blob, delta: own }];
    if (init.says) residual.fill(0);
  }
  const norm = delta ? deltaNorm(delta) : 0;
  const loss = distance(local, init.target);
  const unsaid = sent.reduce((sum, each) => add(sum, book.piecesOf(each.blob), -1), trained.ahead);
  trained.ahead = add(add(trained.ahead, unsaid, -1), book.announce(blob, self, unsaid));
  trained.draft = { base, baseHeight, blob, blobBytes: bytes.length, norm, tokens, steps, loss };
  return { bytes, draft: trained.draft };
}

function execute(trained: Trained, execution: Execution): Cid | undefined {
  const { parent, height } = execution;
  const values = thetaAfter(trained, parent);
  if (!values) {
    trained.init.complain(`execute on ${parent} of height ${height - 1}, which is not applied`);
    return undefined;
  }
  return executeOn(trained, values, execution)?.tensors;
}

function apply(trained: Trained, block: Block, own: readonly Cid[], carried: boolean): void {
  const { init, stand: before } = trained;
  const { id, height, parent, execution, tensors } = block;
  if (before.block !== parent)
    init.complain(`apply ${height} on ${parent}, but the trainer is at ${before.height}`);
  init.book.note(block);
  if (init.says)
    trained.heard = execution.inputs
      .filter(({ author }) => author !== init.self)
      .flatMap((input) => decode(trained, input) ?? [])
      .map(denseOf);
  const executed = advance(trained, execution, carried);
  const included = execution.inputs.flatMap((input) => {
    const isOurs = own.includes(input.blob) || trained.sent.some(({ blob }) => blob === input.blob);
    const delta = isOurs && decode(trained, input);
    return delta ? [includeOwn(trained, input.blob, input.clip, ownOf(init, delta))] : [];
  });
  const mine = included.reduce((sum, { blob }) => add(sum, init.book.piecesOf(blob)), noPieces);
  const taken = carried ? add(mine, init.book.between(parent, id)) : mine;
  leave(trained, taken);
  trained.stand = { block: id, height, tensors: executed.tensors };
  const record = { ...trained.stand, undo: executed.undo, before, carried, own: included, taken };
  trained.applied = [...trained.applied, record];
  if (trained.applied.filter(({ undo }) => undo.indices.length > 0).length > undoMax)
    init.complain(`apply ${height}: more blocks than the engine can undo`);
  if (trained.stand.tensors !== tensors) init.complain(`apply ${height}: θ does not match the header`);
}

function undo(trained: Trained, block: BlockId): void {
  const { init, theta, applied } = trained;
  const last = applied.at(-1);
  trained.applied = applied.slice(0, -1);
  if (!last || last.block !== block) {
    init.complain(`undo ${block}, but the trainer is at ${last?.block}`);
    return;
  }
  if (last.carried) revertUpdate(theta, last.undo);
  else rebase(trained, () => revertUpdate(theta, last.undo));
  for (const own of last.own.toReversed()) takeBack(trained, own);
  trained.ahead = add(trained.ahead, last.taken);
  trained.stand = last.before;
  if (nameParameters(theta) !== trained.stand.tensors)
    init.complain(`undo ${last.height}: θ is not restored bit for bit`);
}

function settle(trained: Trained, block: BlockId): void {
  const index = trained.applied.findIndex((record) => record.block === block);
  if (index !== 0) trained.init.complain(`settle ${block}, which is not the oldest applied block`);
  trained.applied = trained.applied.slice(index + 1);
}

function rewind(trained: Trained, to: Stand, carry: boolean): void {
  const { init, theta, forked, stand, applied } = trained;
  if (!forked || forked.stand.block !== to.block || applied.length > 0) {
    init.complain(`rewind to ${to.height}, which was not kept, or with blocks applied`);
    return;
  }
  if (carry) theta.set(forked.theta);
  else rebase(trained, () => theta.set(forked.theta));
  if (carry) trained.ahead = add(trained.ahead, init.book.between(to.block, stand.block));
  trained.stand = to;
  trained.sent = [];
}

function install(
  trained: Trained,
  at: Stand,
  values: Float32Array,
  own: readonly { readonly blob: Cid; readonly clip: number }[],
): void {
  const { init, theta, sent } = trained;
  for (const { blob, delta } of sent) {
    const clip = own.find((each) => each.blob === blob)?.clip;
    if (clip === undefined) continue;
    includeOwn(trained, blob, clip, delta);
    leave(trained, init.book.piecesOf(blob));
  }
  rebase(trained, () => theta.set(values));
  trained.stand = at;
  trained.applied = [];
}

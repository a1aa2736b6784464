/**
 * The numbers that a peer's life is about, as flat vectors: θ, which blocks make and everybody has;
 * θ_local, which inner steps move; the residual e, what no delta has said yet. Own deltas Δ̂ are *sent* until a block
 * has them.
 *
 * What was trained since the last delta is D = θ − ρ·e − ΣΔ̂ − θ_local, over those sent. It joins the residual, u = β·e
 * + D, and the next delta says as much of that as it has room for. Then e = u − Δ̂, and the peer trains on from θ − ρ·e
 * − ΣΔ̂ (step-ahead partial error feedback: Redie et al. 2026); ρ follows the learning rate. A block moves θ, and
 * θ_local by as much; when it takes a delta of ours, clip·Δ̂ leaves θ_local, as θ has it now. `shift.ts` adds what the
 * run's shift is, if it has one.
 *
 * Memory is what bounds a model, so each change is a pass over shards (`shards/tasks.ts`), and nothing copies a whole
 * vector or holds a decoded delta.
 */
import { type Cid, EngineError, type NamedBlob, undoMax } from '@murmuration/base';
import type { EncodedShard } from '../encode.ts';
import type { ProbeMessage } from '../probe/message.ts';
import type { LocalBorrower } from './lent-local.ts';
import type { StepPiece } from './shards/outer-step.ts';
import { runPass, type Shard, type ShardRunner, shardAt, type Vector } from './shards/sharded.ts';
import { type Addend, type Mean, nothing, pieceOf, type Sparse, type SparseShards } from './shards/sparse.ts';
import type { Encoding, TaskInput } from './shards/tasks.ts';
import type { TrainedPiece } from './shards/trained.ts';
import { nameShards } from './shards/whole-vectors.ts';
import type { ShiftSettings } from './shift.ts';
import type { CoordinateRange } from './vectors/array-loops.ts';

/** Where θ stands. */
export interface BlockPosition {
  readonly block: Cid;
  readonly height: number;
}

export interface EncodedDelta {
  readonly blob: Cid;
  readonly bytes: Uint8Array;
  readonly base: Cid;
  readonly baseHeight: number;
  readonly norm: number;
  /** Tokens of text, or samples of arrays, that it was trained on. */
  readonly tokens: number;
  readonly steps: number;
  /** The mean over the steps, as in `TrainProgress`; 0 with `privacy`, since it would tell of the data. */
  readonly loss: number;
  /** With `privacy`: ε of all that was given away of the data, this delta included. */
  readonly spent?: number | undefined;
  /** The kind of its message, in a run with a probe. */
  readonly probe?: ProbeMessage['kind'];
}

/** Our delta on its way into a block. */
export interface SentDelta {
  readonly delta: EncodedDelta;
  readonly decoded: Sparse;
}

/** Our delta as a block takes it. */
export interface OwnInclusion {
  readonly blob: Cid;
  readonly clip: number;
  readonly decoded: Sparse;
}

/** What a block does to θ: a step against the update, and new `values` that replace the result. */
export interface OuterStep {
  readonly update: Mean | undefined;
  readonly outerStep: number;
  readonly values: SparseShards;
}

/** What takes an applied block back. */
export interface AppliedBlock {
  readonly position: BlockPosition;
  readonly parent: BlockPosition;
  /** Its `values` are the old ones that adding the update does not restore. */
  readonly step: OuterStep;
  /** The local parameters did not move along. */
  readonly carried: boolean;
  /** Our deltas in it; `delta` is absent where that one was not on its way: an expired one can be in a block, too. */
  readonly own: readonly (OwnInclusion & { readonly delta: EncodedDelta | undefined })[];
  readonly mean: Sparse | undefined;
}

export interface ErrorFeedback {
  /** β. */
  readonly feedback: number;
  /** ρ for the residual of a delta for the block of this height. */
  aheadAt(height: number): number;
  readonly shift?: ShiftSettings;
}

/** A peer's parameters, as they stand after the newest block that was applied. An observer has only θ. */
export interface Head {
  readonly errors: ErrorFeedback;
  readonly runner: ShardRunner;
  readonly parameters: Vector;
  readonly local: Vector | undefined;
  readonly borrower?: LocalBorrower | undefined;
  readonly residual: Vector | undefined;
  /** ρ of this residual. */
  ahead: number;
  readonly shift: Vector | undefined;
  position: BlockPosition;
  /** Oldest first; each one's parent is the position of the one before. */
  applied: readonly AppliedBlock[];
  /** Own deltas on their way. */
  sent: readonly SentDelta[];
  /** The newest delta that was ever made here. */
  newest: Cid | undefined;
}

/** The head of a peer that trains, or has trained. */
export interface TrainingHead<Values extends Vector = Vector> extends Head {
  readonly parameters: Values;
  readonly local: Values;
  readonly residual: Values;
  readonly shift: Values | undefined;
}

export const isTrainingHead = (head: Head): head is TrainingHead => head.local !== undefined;

/** The coordinates of a shard outside of some ranges, which rise; counted from its start. */
function outside(kept: readonly CoordinateRange[], shard: Shard): CoordinateRange[] {
  const within = kept.filter(({ start, end }) => start < shard.end && end > shard.start);
  const starts = [shard.start, ...within.map(({ end }) => end)];
  const ends = [...within.map(({ start }) => start), shard.end];
  return starts
    .map((start, index) => ({ start: start - shard.start, end: (ends[index] as number) - shard.start }))
    .filter(({ start, end }) => start < end);
}

/** What a task needs to find D in a shard, outside of the ranges `kept`. */
export const trainedIn = (
  { sent, ahead }: Head,
  kept: readonly CoordinateRange[],
  shard: Shard,
): TrainedPiece => ({
  sent: sent.map(({ decoded }) => pieceOf(decoded, shard)),
  ranges: outside(kept, shard),
  ahead,
});

/**
 * What was trained since the last delta goes on in the residual: e becomes u = β·e + D, rounded to float32, and θ_local
 * is θ − ρ·u − ΣΔ̂. The ranges `kept`, which rise, stay as they are. With `encoding`, the same pass takes a delta out
 * of each shard of u while that is in the cache, and returns its shards.
 */
export function gatherTrained(
  head: TrainingHead,
  kept: readonly CoordinateRange[] = [],
  encoding?: Encoding,
): EncodedShard[] {
  const { parameters, local, residual, ahead, errors, position } = head;
  head.borrower?.recall();
  const scalars = { feedback: errors.feedback, ahead, nextAhead: errors.aheadAt(position.height + 1) };
  head.ahead = scalars.nextAhead;
  return runPass(head.runner, 'gather', { parameters, residual, local }, (shard) => ({
    ...trainedIn(head, kept, shard),
    scalars,
    encoding,
  })).filter((shard) => shard !== undefined);
}

/** An encoded delta is on its way. Without this its values stay in θ_local, like those of an expired one. */
export function noteSent(head: TrainingHead, sent: SentDelta): void {
  head.sent = [...head.sent, sent];
  head.newest = sent.delta.blob;
}

/** A delta that no block will take stays in θ_local, so that the next one says it. */
export function expire(head: Head, blob: Cid): void {
  head.sent = head.sent.filter(({ delta }) => delta.blob !== blob);
}

/** As `expire`, but the delta returns to the residual: a run with pools rescales D, and must not do so twice. */
export function takeBack(head: Head, blob: Cid): void {
  const sent = head.sent.find(({ delta }) => delta.blob === blob);
  if (!sent || !isTrainingHead(head)) return;
  head.borrower?.recall();
  const { runner, residual, local, ahead } = head;
  runPass(runner, 'takeBack', { residual, local }, (shard) => ({
    sent: pieceOf(sent.decoded, shard),
    ahead,
  }));
  expire(head, blob);
}

/**
 * Gives up what was trained and not sent, with the residual: θ_local is θ − ΣΔ̂ again, and with `all` θ itself. Then the
 * next delta takes back what a block still takes of ours. The ranges `kept`, which rise, stay as they are.
 */
export function giveUpTrained(head: TrainingHead, all: boolean, kept: readonly CoordinateRange[] = []): void {
  const { parameters, local, residual } = head;
  head.borrower?.recall();
  if (all) head.sent = head.sent.map(({ delta }) => ({ delta, decoded: [] }));
  const shift = all ? head.shift : undefined;
  runPass(head.runner, 'giveUp', { parameters, residual, local, shift }, (shard) =>
    trainedIn(head, kept, shard),
  );
}

/** The step of a block without contributions. */
export const noStep: OuterStep = { update: undefined, outerStep: 0, values: [] };

const changes = ({ update, values }: OuterStep): boolean =>
  update !== undefined || values.some(({ indices }) => indices.length > 0);

const stepIn = ({ update, outerStep, values }: OuterStep, shard: Shard): StepPiece => ({
  update: update ? pieceOf(update, shard) : nothing,
  outerStep,
  values: values[shard.index] ?? nothing,
});

type BlockChange = Pick<AppliedBlock, 'step' | 'carried' | 'own' | 'mean'>;

/** Hands a block's change of θ_local to its borrower, if that has it now. A shift and new `values` are no plain sum. */
function postpone({ borrower, shift }: Head, { step, carried, own }: BlockChange): boolean {
  if (!borrower || shift || step.values.length > 0) return false;
  const addends: Addend[] = own.map(({ decoded, clip }) => ({ values: decoded, factor: clip }));
  if (step.update && !carried) addends.unshift({ values: step.update, factor: -step.outerStep });
  return borrower.postpone(addends);
}

/** Runs a task over the vectors that a block moves; nothing where it moves none. */
function passOver<Name extends 'apply' | 'undo'>(head: Head, task: Name, block: BlockChange) {
  const { step, carried, own, mean } = block;
  if (!changes(step) && own.length === 0) return [];
  const { parameters, errors } = head;
  const isPostponed = task === 'apply' && postpone(head, block);
  if (!isPostponed) head.borrower?.recall();
  const local = isPostponed ? undefined : head.local;
  const shift = own.length > 0 ? head.shift : undefined;
  const inputOf = (shard: Shard): TaskInput<'apply'> => ({
    step: stepIn(step, shard),
    carried,
    own: own.map(({ decoded, clip, delta }) => ({
      decoded: pieceOf(decoded, shard),
      clip,
      wasSent: !!delta,
    })),
    mean: mean && pieceOf(mean, shard),
    shift: errors.shift,
  });
  return runPass(head.runner, task as 'apply', { parameters, local, shift }, inputOf);
}

/** Notes which of our deltas in a block were on their way; they are no more. */
function takeSent(head: Head, own: readonly OwnInclusion[]): AppliedBlock['own'] {
  return own.map((inclusion) => {
    const sent = head.sent.find(({ delta }) => delta.blob === inclusion.blob);
    expire(head, inclusion.blob);
    return { ...inclusion, delta: sent?.delta };
  });
}

/** A sent delta leaves θ_local, because a host has it now. Does nothing for an unknown one. */
export function handOver(head: Head, blob: Cid): void {
  const own = head.sent
    .filter(({ delta }) => delta.blob === blob)
    .map(({ decoded }) => ({ blob, clip: 1, decoded, delta: undefined }));
  passOver(head, 'apply', { step: noStep, carried: false, own, mean: undefined });
  expire(head, blob);
}

/** Makes θ that of a block. What the block takes of our deltas leaves θ_local. */
export function applyBlock(
  head: Head,
  block: {
    readonly position: BlockPosition;
    readonly step: OuterStep;
    readonly own?: readonly OwnInclusion[];
    /** That of all its deltas, for a shift to learn from. */
    readonly mean?: Sparse | undefined;
    readonly carried?: boolean;
  },
): void {
  const { position, step, carried = false } = block;
  if (changes(step) && head.applied.filter((applied) => changes(applied.step)).length >= undoMax)
    throw new EngineError(`${undoMax} applied blocks are not settled: block ${position.block} must wait`, {
      code: 'undo-limit',
      block: position.block,
    });
  const own = takeSent(head, block.own ?? []);
  const change = { step, carried, own, mean: own.length > 0 ? block.mean : undefined };
  const values = passOver(head, 'apply', change);
  head.applied = [...head.applied, { ...change, position, parent: head.position, step: { ...step, values } }];
  head.position = position;
}

/** Takes the newest applied block back: θ to the bit, the local parameters up to rounding. */
export function undoBlock(head: Head, block: Cid): void {
  const last = head.applied.at(-1);
  if (last?.position.block !== block)
    throw new EngineError(
      `expected the newest applied block ${last?.position.block ?? '(none can be undone)'}, got ${block}`,
      { code: 'not-undoable', block, head: head.position.block },
    );
  passOver(head, 'undo', last);
  head.sent = [
    ...last.own.flatMap(({ delta, decoded }) => (delta ? [{ delta, decoded }] : [])),
    ...head.sent,
  ];
  head.applied = head.applied.slice(0, -1);
  head.position = last.parent;
}

/** Forgets how to undo a block and all before it. Nothing happens for a block that is not among them. */
export function settleBlock(head: Head, block: Cid): void {
  const index = head.applied.findIndex(({ position }) => position.block === block);
  head.applied = head.applied.slice(index + 1);
}

/** The steps to take back, newest first, for θ as it was after `block`. Throws `EngineError` `unknown-parent`. */
export function stepsSince({ applied, position }: Head, block: Cid): OuterStep[] {
  if (position.block === block) return [];
  const index = applied.findLastIndex(({ parent }) => parent.block === block);
  if (index < 0)
    throw new EngineError(
      `expected the head ${position.block} or a block before it that can be undone, got ${block}`,
      { code: 'unknown-parent', block, head: position.block },
    );
  return applied
    .slice(index)
    .map(({ step }) => step)
    .reverse();
}

/**
 * Visits old values of θ back to those after `block`, newest first. They are complete for coordinates that no update has.
 * Throws as `stepsSince`.
 */
export function forEachOverwritten(
  head: Head,
  block: Cid,
  visit: (index: number, value: number) => unknown,
): void {
  for (const { values } of stepsSince(head, block))
    for (const [shard, old] of values.entries()) {
      const { start } = shardAt(shard, head.parameters.length);
      for (const [at, index] of old.indices.entries()) visit(start + index, old.values[at] as number);
    }
}

/** The name of θ after `parent`, and after one more step. θ stays as it is. Throws as `stepsSince`. */
export function nameAfter(head: Head, parent: Cid, step: OuterStep = noStep): NamedBlob {
  const { parameters } = head;
  const undone = stepsSince(head, parent).filter(changes);
  const digests = runPass(head.runner, 'hash', { parameters }, (shard) => ({
    undo: undone.map((each) => stepIn(each, shard)),
    step: changes(step) ? stepIn(step, shard) : undefined,
  }));
  return nameShards(digests, parameters.length);
}

/**
 * Puts θ back to an earlier value; θ_local moves along, or stays (`carry`) where it is. No delta is on its way any
 * more: the next one says again what they said, and corrects that if a block takes them.
 */
export function rewindParameters(head: Head, values: Vector, position: BlockPosition, carry: boolean): void {
  if (!carry) head.borrower?.recall();
  const local = carry ? undefined : head.local;
  runPass(head.runner, 'rebase', { parameters: head.parameters, values, local }, () => true);
  head.position = position;
  head.applied = [];
  head.sent = [];
}

/**
 * Puts θ to what another peer's snapshot holds; θ_local keeps its difference to θ, without our deltas that the blocks
 * in between took (`own`). Nothing before can be undone.
 */
export function installParameters(
  head: Head,
  values: Vector,
  position: BlockPosition,
  own: readonly OwnInclusion[],
): void {
  passOver(head, 'apply', { step: noStep, carried: false, own: takeSent(head, own), mean: undefined });
  const { sent } = head;
  rewindParameters(head, values, position, false);
  head.sent = sent;
}

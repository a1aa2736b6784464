/** What each pass does to one shard. `parameters.ts` explains the vectors. */
import { blobChunkBytes, digestLength, vectorBytes } from '@murmuration/base';
import { chunkLength } from '../../defaults.ts';
import { type EncodedShard, encodeShard, type VectorSource } from '../../encode.ts';
import type { DeltaSettings } from '../../header.ts';
import { addSparse, assign, gather, type SparseVector } from '../../sparse-delta.ts';
import { type ShiftSettings, shiftBack, shiftBy } from '../shift.ts';
import { areFinite, type CoordinateRange, type CopyValues, runOverArrays } from '../vectors/array-loops.ts';
import { type StepPiece, stepBack, stepForward, stepOnly } from './outer-step.ts';
import { type Addend, decodePiece, type Piece } from './sparse.ts';
import { adoptMix, measureMix } from './trained.ts';

interface Tools {
  /** The shard's first coordinate in θ. */
  readonly start: number;
  hash(bytes: Uint8Array): Uint8Array;
  readonly copy: CopyValues;
  /** Scratch space of the shard's length, valid until the task ends. */
  allocate(): Float32Array;
}

type Views<Name extends string, Optional extends string = never> = Readonly<
  Record<Name, Float32Array> & Record<Optional, Float32Array | undefined>
>;

/** Every `count`-th chunk, from the one of this number on. */
export interface Fragment {
  readonly index: number;
  readonly count: number;
}

/** How a block moves θ and θ_local. */
interface BlockPiece {
  readonly step: StepPiece;
  readonly carried: boolean;
  /** Our deltas in it; the shift learns from those that were on their way. */
  readonly own: readonly { readonly decoded: Piece; readonly clip: number; readonly wasSent: boolean }[];
  readonly mean: Piece | undefined;
  readonly shift: ShiftSettings | undefined;
}

/**
 * Nothing is written to a file if `run` returns false. `overwrites` names a vector whose old values are not needed: if
 * it and `from` are files, they share one view.
 */
const task = <Vectors, Input, Output>(
  writes: readonly NoInfer<keyof Vectors & string>[],
  run: (vectors: Vectors, input: Input, tools: Tools) => Output,
  overwrites?: NoInfer<keyof Vectors & string>,
): {
  readonly writes: readonly string[];
  readonly run: typeof run;
  readonly overwrites: string | undefined;
} => ({
  writes,
  run,
  overwrites,
});

const zeros = new Float32Array(chunkLength);
/** The encoder reads a chunk from here, since `copy` is faster on shared memory than its own. */
const ownChunk = new Float32Array(chunkLength);

/** One fragment of a shard that begins at `first`; 0 elsewhere. */
export const fragmentIn = (
  values: Float32Array,
  first: number,
  { index, count }: Fragment,
): VectorSource => ({
  length: values.length,
  chunk: (start, end) =>
    ((first + start) / chunkLength) % count === index
      ? values.subarray(start, end)
      : zeros.subarray(0, end - start),
});

const decodeAll = (pieces: readonly Piece[], { length }: Float32Array): SparseVector[] =>
  pieces.map((piece) => decodePiece(piece, length));

/** What a delta takes of the residual. */
export interface Encoding {
  readonly settings: DeltaSettings;
  readonly fragment: Fragment;
}

/** A delta's values leave the residual, and θ_local has them in full. `ahead` is ρ. */
export function sendValues(
  { residual, local }: Views<'residual' | 'local'>,
  values: SparseVector,
  ahead: number,
): void {
  addSparse(residual, values, -1);
  addSparse(local, values, ahead - 1);
}

function encodeAndSend(
  vectors: Views<'residual' | 'local'>,
  { settings, fragment, ahead }: Encoding & { readonly ahead: number },
  { start, copy }: Tools,
): EncodedShard {
  const { length, chunk } = fragmentIn(vectors.residual, start, fragment);
  const copied = (from: number, to: number): Float32Array => {
    const values = ownChunk.subarray(0, to - from);
    copy(chunk(from, to), values);
    return values;
  };
  const shard = encodeShard({ length, chunk: copied }, settings, start);
  const piece = { settings, length, bytes: shard.bytes, offsets: Float64Array.of(0) };
  sendValues(vectors, decodePiece(piece, length), ahead);
  return shard;
}

export const tasks = {
  /** With `finiteOnly`: false, and no change, unless all of `from` is finite. */
  copy: task(
    ['to'],
    (
      { to, from }: Views<'to' | 'from'>,
      { addends, finiteOnly }: { readonly addends: readonly Addend<Piece>[]; readonly finiteOnly: boolean },
      { copy }: Tools,
    ): boolean => {
      if (finiteOnly && !areFinite(from)) return false;
      if (to !== from) copy(from, to);
      for (const { values, factor } of addends) addSparse(to, decodePiece(values, to.length), factor);
      return true;
    },
    'to',
  ),

  squares: task([], ({ from }: Views<'from'>, _: true) =>
    from.reduce((sum, value) => sum + value * value, 0),
  ),

  pick: task([], ({ from }: Views<'from'>, indices: Uint32Array) => gather(from, indices)),

  assign: task(['to'], ({ to }: Views<'to'>, values: SparseVector) => assign(to, values)),

  /** The digests of θ's chunks, after some blocks are undone and another is applied. θ stays as it is. */
  hash: task(
    [],
    (
      { parameters }: Views<'parameters'>,
      { undo = [], step }: { readonly undo?: readonly StepPiece[]; readonly step?: StepPiece | undefined },
      { hash, copy, allocate }: Tools,
    ): Uint8Array => {
      const theta = step || undo.length > 0 ? allocate() : parameters;
      if (theta !== parameters) copy(parameters, theta);
      for (const each of undo) stepBack(theta, undefined, each);
      if (step) stepOnly(theta, step);
      const bytes = vectorBytes(theta);
      const digests = new Uint8Array(Math.ceil(bytes.length / blobChunkBytes) * digestLength);
      for (let chunk = 0; chunk * blobChunkBytes < bytes.length; chunk++) {
        const at = chunk * blobChunkBytes;
        digests.set(hash(bytes.subarray(at, at + blobChunkBytes)), chunk * digestLength);
      }
      return digests;
    },
  ),

  /** e becomes u = β·e + D in some ranges, and θ_local becomes θ − ρ·u − ΣΔ̂. With `encoding`, `encode` follows. */
  gather: task(
    ['residual', 'local'],
    (
      vectors: Views<'parameters' | 'residual' | 'local'>,
      input: {
        readonly sent: readonly Piece[];
        readonly ranges: readonly CoordinateRange[];
        readonly scalars: { readonly feedback: number; readonly ahead: number; readonly nextAhead: number };
        readonly encoding: Encoding | undefined;
      },
      tools: Tools,
    ): EncodedShard | undefined => {
      const { scalars, encoding } = input;
      const sent = decodeAll(input.sent, vectors.local);
      for (const decoded of sent) addSparse(vectors.local, decoded, 1);
      for (const range of input.ranges) runOverArrays('gather', range, vectors, scalars, tools.copy);
      for (const decoded of sent) addSparse(vectors.local, decoded, -1);
      return encoding && encodeAndSend(vectors, { ...encoding, ahead: scalars.nextAhead }, tools);
    },
  ),

  encode: task(['residual', 'local'], encodeAndSend),

  measureMix: task([], measureMix),

  adoptMix: task(['local'], adoptMix),

  /** Undoes `sendValues`. */
  takeBack: task(
    ['residual', 'local'],
    (
      { residual, local }: Views<'residual' | 'local'>,
      { sent, ahead }: { readonly sent: Piece; readonly ahead: number },
    ) => {
      const values = decodePiece(sent, local.length);
      addSparse(residual, values, 1);
      addSparse(local, values, 1 - ahead);
    },
  ),

  giveUp: task(
    ['residual', 'local', 'shift'],
    (
      vectors: Views<'parameters' | 'residual' | 'local', 'shift'>,
      { sent, ranges }: { readonly sent: readonly Piece[]; readonly ranges: readonly CoordinateRange[] },
    ) => {
      const { parameters, residual, local, shift } = vectors;
      for (const { start, end } of ranges) local.set(parameters.subarray(start, end), start);
      residual.fill(0);
      shift?.fill(0);
      for (const decoded of decodeAll(sent, local)) addSparse(local, decoded, -1);
    },
  ),

  /** Returns what `undo` needs as its step's `values`. */
  apply: task(
    ['parameters', 'local', 'shift'],
    (
      { parameters, local, shift }: Views<'parameters', 'local' | 'shift'>,
      block: BlockPiece,
    ): SparseVector => {
      const before = stepForward(parameters, block.carried ? undefined : local, block.step);
      if (!local) return before;
      const mean = block.mean && decodePiece(block.mean, local.length);
      for (const { clip, wasSent, ...own } of block.own) {
        const decoded = decodePiece(own.decoded, local.length);
        addSparse(local, decoded, clip);
        if (shift && block.shift && wasSent)
          shiftBy({ ...block.shift, values: shift }, { decoded, clip }, mean, local);
      }
      return before;
    },
  ),

  undo: task(
    ['parameters', 'local', 'shift'],
    ({ parameters, local, shift }: Views<'parameters', 'local' | 'shift'>, block: BlockPiece) => {
      const mean = local && block.mean && decodePiece(block.mean, local.length);
      if (local)
        for (const { clip, wasSent, ...own } of block.own.toReversed()) {
          const decoded = decodePiece(own.decoded, local.length);
          if (shift && block.shift && wasSent)
            shiftBack({ ...block.shift, values: shift }, { decoded, clip }, mean, local);
          addSparse(local, decoded, -clip);
        }
      stepBack(parameters, block.carried ? undefined : local, block.step);
    },
  ),

  /** False, and no change, unless all of `trained` is finite. */
  merge: task(
    ['local'],
    ({ local, trained, start }: Views<'local' | 'trained' | 'start'>, _: true, { copy }: Tools): boolean => {
      if (!areFinite(trained)) return false;
      runOverArrays('merge', { start: 0, end: local.length }, { local, trained, start }, {}, copy);
      return true;
    },
  ),

  /** θ becomes `values`; θ_local keeps its difference to θ. */
  rebase: task(['parameters', 'local'], (vectors: Views<'parameters' | 'values', 'local'>, _: true) => {
    const { parameters, values, local } = vectors;
    if (local)
      for (let i = 0; i < values.length; i++)
        local[i] = (values[i] as number) + ((local[i] as number) - (parameters[i] as number));
    parameters.set(values);
  }),
};

export type TaskName = keyof typeof tasks;
type RunOf<Name extends TaskName> = (typeof tasks)[Name]['run'];
export type TaskVectors<Name extends TaskName> = Parameters<RunOf<Name>>[0];
export type TaskInput<Name extends TaskName> = Parameters<RunOf<Name>>[1];
export type TaskOutput<Name extends TaskName> = ReturnType<RunOf<Name>>;

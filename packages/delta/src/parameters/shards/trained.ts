/** D = θ − ρ·e − ΣΔ̂ − θ_local in one shard, and its mixes with volunteers' deltas. */

import { addSparse } from '../../sparse-delta.ts';
import type { CoordinateRange } from '../vectors/array-loops.ts';
import { type Addend, decodedPieces, decodePiece, type Piece, type Sparse } from './sparse.ts';

type Vectors = Readonly<Record<'parameters' | 'residual' | 'local', Float32Array>>;

interface Scratch {
  allocate(): Float32Array;
}

export interface TrainedPiece {
  readonly sent: readonly Piece[];
  /** The coordinates that deltas carry. */
  readonly ranges: readonly CoordinateRange[];
  /** ρ. */
  readonly ahead: number;
}

/** own·D + Σ addends. */
export interface Mix<Values = Sparse> {
  readonly own: number;
  readonly addends: readonly Addend<Values>[];
}

type MixPiece = TrainedPiece & Mix<Piece>;

/** One addend is decoded at a time, so memory does not grow with the pool. */
function mixOf(
  { parameters, residual, local }: Vectors,
  { sent, ahead, own, addends }: MixPiece,
  into: Float32Array,
): Float32Array {
  for (let i = 0; i < into.length; i++)
    into[i] = own * ((parameters[i] as number) - ahead * (residual[i] as number) - (local[i] as number));
  for (const { values, factor } of [...sent.map((values) => ({ values, factor: -own })), ...addends]) {
    decodedPieces.clear();
    addSparse(into, decodePiece(values, into.length), factor);
  }
  return into;
}

/** The mix's squared norm. */
export function measureMix(vectors: Vectors, piece: MixPiece, { allocate }: Scratch): number {
  const mix = mixOf(vectors, piece, allocate());
  let squares = 0;
  for (const { start, end } of piece.ranges)
    for (let i = start; i < end; i++) squares += (mix[i] as number) * (mix[i] as number);
  return squares;
}

/** Moves θ_local so that D becomes the mix. */
export function adoptMix(vectors: Vectors, piece: MixPiece, { allocate }: Scratch): void {
  const { local } = vectors;
  const change = mixOf(vectors, { ...piece, own: piece.own - 1 }, allocate());
  for (const { start, end } of piece.ranges)
    for (let i = start; i < end; i++) local[i] = (local[i] as number) - (change[i] as number);
}

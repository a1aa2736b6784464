/** D = θ − ρ·e − ΣΔ̂ − θ_local in one shard, which a host measures and mixes with its pool. */
import type { CoordinateRange } from '../vectors/array-loops.ts';
import { add } from '../vectors/sparse-vector.ts';
import { type Addend, decodedPieces, decodePiece, type Piece } from './sparse.ts';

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

function scaledTrained(
  { parameters, residual, local }: Vectors,
  { sent, ahead }: TrainedPiece,
  factor: number,
  into: Float32Array,
): Float32Array {
  for (let i = 0; i < into.length; i++)
    into[i] = factor * ((parameters[i] as number) - ahead * (residual[i] as number) - (local[i] as number));
  for (const piece of sent) add(into, decodePiece(piece, into.length), -factor);
  return into;
}

/** ‖D‖². */
export function measureTrained(vectors: Vectors, piece: TrainedPiece, { allocate }: Scratch): number {
  const trained = scaledTrained(vectors, piece, 1, allocate());
  let squares = 0;
  for (const { start, end } of piece.ranges)
    for (let i = start; i < end; i++) squares += (trained[i] as number) * (trained[i] as number);
  return squares;
}

/** Moves θ_local so that D becomes own·D + Σ addends. One addend is decoded at a time. */
export function mixTrained(
  vectors: Vectors,
  piece: TrainedPiece & { readonly own: number; readonly addends: readonly Addend<Piece>[] },
  { allocate }: Scratch,
): void {
  const { local } = vectors;
  const change = scaledTrained(vectors, piece, piece.own - 1, allocate());
  for (const { values, factor } of piece.addends) {
    decodedPieces.clear();
    add(change, decodePiece(values, local.length), factor);
  }
  for (const { start, end } of piece.ranges)
    for (let i = start; i < end; i++) local[i] = (local[i] as number) - (change[i] as number);
}

/**
 * Sparse vectors as long as θ. A decoded delta takes eight times the memory of its bytes, so deltas stay encoded, and
 * each pass decodes one shard at a time.
 */
import { aggregate } from '../../aggregate.ts';
import { decodeShard, type IndexedDelta } from '../../decode.ts';
import { createSparseScratch, type SparseScratch } from '../../roomy-sparse.ts';
import type { SparseDelta, SparseVector } from '../../sparse-delta.ts';
import type { CoordinateRange } from '../vectors/array-loops.ts';

/** The weighted mean of clipped deltas (R124). */
export interface Mean<Input = Sparse> {
  readonly inputs: readonly { readonly delta: Input; readonly clip: number; readonly weight: number }[];
  readonly kappa: number;
}

/** Decoded values for each shard, with indices from its start. Shards beyond the list have none. */
export type SparseShards = readonly SparseVector[];

/** What it takes to decode a validated delta. */
type Encoded = Pick<IndexedDelta, 'settings' | 'length' | 'bytes' | 'offsets'>;

export type Sparse = Encoded | SparseShards | Mean;

/** A change of a vector: `factor` times these values. */
export interface Addend<Values = Sparse> {
  readonly values: Values;
  readonly factor: number;
}

/** One shard of a `Sparse`, small enough to be copied to another thread. */
export type Piece = Encoded | SparseVector | Mean<Piece>;

/** Leaves out the rest of a delta, which a head would keep and save for nothing. */
export const encodedOf = ({ settings, length, bytes, offsets }: IndexedDelta): Encoded => ({
  settings,
  length,
  bytes,
  offsets,
});

export const nothing: SparseVector = { indices: new Uint32Array(), values: new Float32Array() };

const isDecoded = (sparse: Sparse): sparse is SparseShards => Array.isArray(sparse);

export function pieceOf(sparse: Sparse, shard: CoordinateRange & { readonly index: number }): Piece {
  if (isDecoded(sparse)) return sparse[shard.index] ?? nothing;
  if ('inputs' in sparse)
    return {
      kappa: sparse.kappa,
      inputs: sparse.inputs.map((input) => ({ ...input, delta: pieceOf(input.delta, shard) })),
    };
  const { settings, bytes, offsets } = sparse;
  const [from, to = 8 * bytes.length] = [offsets[shard.index] as number, offsets[shard.index + 1]];
  return {
    settings,
    length: shard.end - shard.start,
    // A copy, since a view would take all bytes along to another thread.
    bytes: Uint8Array.prototype.slice.call(bytes, Math.floor(from / 8), Math.ceil(to / 8)),
    offsets: Float64Array.of(from % 8),
  };
}

/** Where this thread's decoded pieces lie. Each job clears it. */
export const decodedPieces: SparseScratch = createSparseScratch();

/** `length` is that of the piece's shard. The result is valid until the job ends. */
export function decodePiece(piece: Piece, length: number): SparseDelta {
  if ('indices' in piece) return { ...piece, length };
  if (!('inputs' in piece)) return decodeShard(piece, 0, decodedPieces);
  const inputs = piece.inputs.map((input) => ({ ...input, delta: decodePiece(input.delta, length) }));
  return aggregate(inputs, { rule: 'mean', kappa: piece.kappa, length }, decodedPieces);
}

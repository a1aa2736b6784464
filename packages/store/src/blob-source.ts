/** Blobs that are produced piece by piece, since a model's weights can be larger than the memory. */
import {
  assert,
  type BlobManifest,
  blobChunkBytes,
  type Cid,
  chunkCount,
  digestLength,
  nameChunks,
} from '@murmuration/base';
import { hashBytes } from './identity.ts';

/** The bytes of a blob, which need not be in memory. */
export interface BlobSource {
  readonly bytes: number;
  /** In order, anew at each call. The next piece may overwrite the last. */
  pieces(): Iterable<Uint8Array>;
}

export const sourceOf = (blob: Uint8Array): BlobSource => ({ bytes: blob.length, pieces: () => [blob] });

/** The whole blob in memory. One that is a single piece is not copied. */
export function loadSource({ bytes, pieces }: BlobSource): Uint8Array {
  let blob: Uint8Array | undefined;
  let offset = 0;
  for (const piece of pieces()) {
    if (piece.length === bytes) return piece;
    blob ??= new Uint8Array(bytes);
    blob.set(piece, offset);
    offset += piece.length;
  }
  return blob ?? new Uint8Array();
}

/** Chunks that are hashed and written at a time. */
const sliceChunks = 16;

/** Yields the blob in slices, which share one buffer, and returns its manifest. */
export function* hashedSlices({ bytes, pieces }: BlobSource): Generator<Uint8Array, BlobManifest> {
  const digests = new Uint8Array(chunkCount(bytes) * digestLength);
  const buffer = new Uint8Array(Math.min(bytes, sliceChunks * blobChunkBytes));
  let [filled, done] = [0, 0];
  for (const piece of pieces())
    for (let from = 0; from < piece.length;) {
      const slice = buffer.subarray(0, bytes - done);
      assert(slice.length > 0, 'a source has no more bytes than it declares');
      const part = piece.subarray(from, from + slice.length - filled);
      slice.set(part, filled);
      from += part.length;
      filled += part.length;
      if (filled < slice.length) continue;
      for (let at = 0; at < filled; at += blobChunkBytes)
        digests.set(
          hashBytes(slice.subarray(at, at + blobChunkBytes)),
          ((done + at) / blobChunkBytes) * digestLength,
        );
      yield slice;
      done += filled;
      filled = 0;
    }
  assert(done === bytes, 'a source has as many bytes as it declares');
  return { size: bytes, chunks: [digests] };
}

/** The name of the blob. */
export function nameSource(source: BlobSource): Cid {
  const slices = hashedSlices(source);
  for (;;) {
    const { done, value } = slices.next();
    if (done) return nameChunks(value, hashBytes).cid;
  }
}

/**
 * How bytes of any length get one name. A blob of at most `blobChunkBytes` is one chunk, named by its own CID
 * (codec raw). A longer one is named by the CID (codec dag-cbor) of its manifest, which lists the digests of its
 * chunks: whoever holds the name can check the manifest, then each chunk as it arrives, from any source.
 *
 * Above `blobChunksMax` chunks the digests no longer fit into one manifest. They are then packed into digest lists,
 * each of which is a chunk itself, and the manifest has the digests of these lists.
 */
import { concat } from 'uint8arrays/concat';
import { equals } from 'uint8arrays/equals';
import {
  type Cid,
  cidOfDigest,
  DigestError,
  decodeCbor,
  decodeKeptCbor,
  digestLength,
  digestOfCid,
  encodeCbor,
  sha256,
} from './digest.ts';
import { FactError } from './errors.ts';
import { KiB } from './units.ts';

/** Every chunk but the last has exactly this many bytes. Part of the wire format. */
export const blobChunkBytes: number = 256 * KiB;

/** A manifest fits into one chunk: 7,700 digests of 34 encoded bytes, almost 2 GB. */
export const blobChunksMax = 7_700;

/** Digests in every digest list but the last: 2 GiB of the blob. Part of the wire format. */
export const digestsPerList: number = blobChunkBytes / digestLength;

/** The longest blob, 16.5 TB: a full manifest of full digest lists. */
export const blobSizeMax: number = blobChunksMax * digestsPerList * blobChunkBytes;

/** A blob's manifest is invalid. */
export class BlobError extends FactError<
  /** The manifest is malformed. */
  | 'bad-manifest'
  /** The blob has too many or too few chunks. */
  | 'too-long'
> {}

/** The chunks of a blob of `size` bytes, in order. */
export interface BlobManifest {
  readonly size: number;
  /**
   * Their digests. An entry may contain several, back to back: an array for each takes five times the memory, and 400 GB
   * have 1.5 million.
   */
  readonly chunks: readonly Uint8Array[];
}

/** The manifest of a blob above `blobChunksMax` chunks. */
export interface ListManifest {
  readonly size: number;
  /** The digests of its digest lists, in order. */
  readonly lists: readonly Uint8Array[];
}

/** A blob's name, and the manifest that goes with it when it has more than one chunk. */
export interface NamedBlob {
  readonly cid: Cid;
  readonly manifest: BlobManifest;
  /** Encoded manifest; absent when the blob is one chunk. */
  readonly manifestBytes?: Uint8Array;
}

/** Chunks of a blob of `size` bytes. */
export const chunkCount = (size: number): number => Math.max(1, Math.ceil(size / blobChunkBytes));

/** Whether a blob of `size` bytes has digest lists. Peers before run format 6 cannot read such a blob. */
export const hasDigestLists = (size: number): boolean => chunkCount(size) > blobChunksMax;

/** The digests of all chunks in one array. */
export const packDigests = ({ chunks }: BlobManifest): Uint8Array =>
  chunks.length === 1 ? (chunks[0] as Uint8Array) : concat(chunks as Uint8Array[]);

/** One digest of packed ones; a view. */
export const digestAt = (digests: Uint8Array, position: number): Uint8Array =>
  digests.subarray(position * digestLength, (position + 1) * digestLength);

const split = (bytes: Uint8Array, length: number): Uint8Array[] =>
  Array.from({ length: Math.ceil(bytes.length / length) }, (_, index) =>
    bytes.subarray(index * length, (index + 1) * length),
  );

/** The digest lists of a blob above `blobChunksMax` chunks. */
export const digestLists = (manifest: BlobManifest): Uint8Array[] =>
  split(packDigests(manifest), blobChunkBytes);

/** Names a blob whose chunk digests are known (a state that is hashed where it lies). Throws `BlobError` `too-long`. */
export function nameChunks(
  manifest: BlobManifest,
  hash: (bytes: Uint8Array) => Uint8Array = sha256,
): NamedBlob {
  const { size } = manifest;
  const count = chunkCount(size);
  const chunks = manifest.chunks.reduce((sum, { length }) => sum + length, 0) / digestLength;
  if (chunks !== count || size > blobSizeMax)
    throw new BlobError(
      `expected ${count} chunks for ${size} bytes (at most ${blobSizeMax}), got ${chunks}`,
      {
        code: 'too-long',
        size,
        chunks,
      },
    );
  if (count === 1) return { cid: cidOfDigest(packDigests(manifest)), manifest };
  const manifestBytes = hasDigestLists(size)
    ? encodeCbor({ size, lists: digestLists(manifest).map((list) => hash(list)) })
    : encodeFullManifest(manifest);
  return { cid: cidOfDigest(hash(manifestBytes), 'dag-cbor'), manifest, manifestBytes };
}

/** Computes the CID of an in-memory blob. */
export function nameBlob(bytes: Uint8Array, hash: (bytes: Uint8Array) => Uint8Array = sha256): NamedBlob {
  const chunks: Uint8Array[] = [];
  for (let at = 0; at === 0 || at < bytes.length; at += blobChunkBytes)
    chunks.push(hash(bytes.subarray(at, at + blobChunkBytes)));
  return nameChunks({ size: bytes.length, chunks }, hash);
}

/** Whether a CID names a manifest (dag-cbor) rather than a single chunk (raw). */
export const hasManifest = (cid: Cid): boolean => cid.startsWith('bafyrei');

/**
 * Reads a manifest that came from the network; the caller has already checked that its hash is the blob's CID.
 * Throws `BlobError` unless it lists exactly the chunks, or the digest lists, of a blob of at most `sizeMax` bytes.
 */
export function parseAnyManifest(bytes: Uint8Array, sizeMax: number): BlobManifest | ListManifest {
  const bad = (expected: string): never => {
    throw new BlobError(`blob manifest: expected ${expected}`, {
      code: 'bad-manifest',
      length: bytes.length,
    });
  };
  let value: unknown;
  try {
    value = decodeCbor(bytes);
  } catch (error) {
    if (error instanceof DigestError) bad('canonical dag-cbor');
    throw error;
  }
  const { size, ...others } = (value ?? {}) as Record<string, unknown>;
  if (typeof size !== 'number' || !Number.isSafeInteger(size) || size <= blobChunkBytes || size > sizeMax)
    return bad(`a size in (${blobChunkBytes}, ${sizeMax}], got ${String(size)}`);
  const key = hasDigestLists(size) ? 'lists' : 'chunks';
  const count = Math.ceil(chunkCount(size) / (key === 'lists' ? digestsPerList : 1));
  const listed = others[key];
  const digests: Uint8Array[] = Array.isArray(listed) ? listed : [];
  const wellFormed = digests.every(
    (digest) => digest instanceof Uint8Array && digest.length === digestLength,
  );
  if (digests.length !== count || count > blobChunksMax || !wellFormed)
    return bad(`${count} digests of 32 bytes in ${key}`);
  if (Object.keys(others).length > 1) return bad(`size and ${key} only`);
  return key === 'lists' ? { size, lists: digests } : { size, chunks: digests };
}

/** As `parseAnyManifest`, for a blob without digest lists. */
export const parseManifest = (bytes: Uint8Array, sizeMax: number): BlobManifest =>
  parseAnyManifest(bytes, Math.min(sizeMax, blobChunksMax * blobChunkBytes)) as BlobManifest;

/**
 * The size and all chunk digests, as a download keeps them. For a blob without digest lists these are the bytes of its
 * manifest.
 */
export function encodeFullManifest(manifest: BlobManifest): Uint8Array {
  const { size } = manifest;
  const entryBytes = hasDigestLists(size) ? blobChunkBytes : digestLength;
  return encodeCbor({ size, chunks: split(packDigests(manifest), entryBytes) });
}

/** Reads the bytes of `encodeFullManifest`; `undefined` unless they are those of the blob `cid`. */
export function decodeFullManifest(
  bytes: Uint8Array,
  cid: Cid,
  hash: (bytes: Uint8Array) => Uint8Array = sha256,
): BlobManifest | undefined {
  try {
    const stored = decodeKeptCbor(bytes) as BlobManifest;
    const manifest = { size: stored.size, chunks: [packDigests(stored)] };
    return nameChunks(manifest, hash).cid === cid ? manifest : undefined;
  } catch {
    return undefined;
  }
}

/** The CIDs of a blob's chunks, in order; the single chunk of a short blob has the blob's own CID. */
export const chunkCids = (manifest: BlobManifest): Cid[] =>
  split(packDigests(manifest), digestLength).map((digest) => cidOfDigest(digest));

/** Length in bytes of chunk `index` of a blob of `size` bytes. */
export const chunkLength = (size: number, index: number): number =>
  Math.min(blobChunkBytes, size - index * blobChunkBytes);

/** Whether bytes hash to a CID's digest. Throws `DigestError` if the CID is none. */
export function matchesCid(
  bytes: Uint8Array,
  cid: Cid,
  hash: (bytes: Uint8Array) => Uint8Array = sha256,
): boolean {
  return equals(hash(bytes), digestOfCid(cid));
}

/**
 * What is still missing of one blob. It starts with the piece that the blob is named by; if that is a manifest, the
 * pieces that it lists follow. A piece is pending, or with one or two sources, or here. Every piece is checked
 * against its own name before it counts, so pieces may come from anybody in any order.
 *
 * Of a blob above 2 GB the digest lists come first. Its chunks then become pieces a window at a time: a piece takes
 * some hundred bytes of memory, and 400 GB have 1.5 million.
 */
import { hash as hashOf } from 'node:crypto';
import {
  BlobError,
  type BlobManifest,
  blobChunkBytes,
  blobChunksMax,
  type Cid,
  chunkCount,
  chunkLength,
  cidOfDigest,
  decodeFullManifest,
  digestAt,
  digestLength,
  encodeFullManifest,
  hasManifest,
  matchesCid,
  packDigests,
  parseAnyManifest,
} from '@murmuration/base';
import { piecesWaitingMin, slowPieceMs } from '../defaults.ts';
import { NetworkError } from '../errors.ts';

/** Receives a large blob's chunks as they arrive, so that an interrupted download can resume. */
export interface ChunkSink {
  /** From an earlier attempt. */
  readonly manifest?: Uint8Array | undefined;
  /**
   * Called first, for blobs of several chunks, with the checked manifest (with its digest lists: the bytes of
   * `encodeFullManifest`); gives the positions of chunks that are here.
   */
  begin(manifest: Uint8Array): ReadonlySet<number>;
  /** A checked chunk. Throwing ends the download. */
  write(position: number, bytes: Uint8Array): void;
}

/** A chunk or manifest to ask for. */
export interface Piece {
  readonly cid: Cid;
  /** Where its bytes go; equal chunks of one window are one piece. The manifest goes nowhere. */
  readonly offsets: number[];
  /** Known for pieces that a manifest lists. */
  readonly length: number | undefined;
}

interface State {
  readonly piece: Piece;
  readonly holders: Set<string>;
  readonly refusedBy: Set<string>;
  takenAtMs: number;
}

const sha256 = (bytes: Uint8Array): Uint8Array => hashOf('sha256', bytes, 'buffer');

interface PiecesInit {
  readonly cid: Cid;
  readonly bytesMax: number;
  /** How often somebody who waits for a change looks whether a source has fallen silent, ms. */
  readonly hedgeMs: number;
  isSilent(source: string): boolean;
  /** Takes the chunks; without one the blob is put together in memory. */
  readonly sink?: ChunkSink | undefined;
}

/** The pieces of one blob, for one call of `fetchBlob` or `downloadBlob`. */
export class Pieces {
  readonly #cid: Cid;
  readonly #bytesMax: number;
  readonly #missing = new Map<Cid, State>();
  readonly #hedgeMs: number;
  readonly #isSilent: (source: string) => boolean;
  readonly #sink: ChunkSink | undefined;
  #blob: Uint8Array = new Uint8Array();
  #size: number | undefined;
  /** Of the chunks, packed; while `#awaitsLists` the pieces are digest lists, and go here. */
  #digests: Uint8Array = new Uint8Array();
  #awaitsLists = false;
  #held: ReadonlySet<number> | undefined;
  /** The first chunk that has not become a piece yet. */
  #next = 0;
  #bytesHere = 0;
  #fatal: Error | undefined;
  #waiters: (() => void)[] = [];

  /**
   * A piece may be asked from a second source when the first one is silent, as `isSilent` tells, or takes very long.
   */
  constructor({ cid, bytesMax, hedgeMs, isSilent, sink }: PiecesInit) {
    this.#cid = cid;
    this.#bytesMax = bytesMax;
    this.#hedgeMs = hedgeMs;
    this.#isSilent = isSilent;
    this.#sink = sink;
    const kept = sink?.manifest && decodeFullManifest(sink.manifest, cid, sha256);
    if (kept) this.#orFatal(() => this.#beginChunks(kept));
    else this.#add({ cid, offsets: hasManifest(cid) ? [] : [0], length: undefined });
  }

  get complete(): boolean {
    return this.#missing.size === 0;
  }

  /** Why no source can deliver this blob, or why it cannot be kept, once that is certain. */
  get fatal(): Error | undefined {
    return this.#fatal;
  }

  get settled(): boolean {
    return this.complete || this.#fatal !== undefined;
  }

  /** Bytes of the blob, once its manifest is here, and how many of them are. */
  get size(): number | undefined {
    return this.#size;
  }

  get bytesHere(): number {
    return this.#bytesHere;
  }

  /** The whole blob; only when complete and without a sink. */
  get blob(): Uint8Array {
    return this.#blob;
  }

  /** How many pieces are not here yet. */
  get missing(): number {
    return this.#missing.size;
  }

  /** The next piece to ask a source for: pending ones first, then one that another source is slow with. */
  take(source: string): Piece | undefined {
    const now = performance.now();
    let slow: State | undefined;
    for (const state of this.#missing.values()) {
      if (state.refusedBy.has(source) || state.holders.has(source)) continue;
      if (state.holders.size === 0) return hand(state, source, now);
      if (!slow && state.holders.size === 1 && this.#isSlow(state, now)) slow = state;
    }
    return slow && hand(slow, source, now);
  }

  #isSlow(state: State, now: number): boolean {
    if (now - state.takenAtMs > slowPieceMs) return true;
    for (const holder of state.holders) if (this.#isSilent(holder)) return true;
    return false;
  }

  /** Whether a source could still contribute, now or when another one fails. */
  mayServe(source: string): boolean {
    for (const state of this.#missing.values()) if (!state.refusedBy.has(source)) return true;
    return false;
  }

  /** A source does not have a piece (`refused`), or failed while it was asked for it. */
  giveBack(piece: Piece, source: string, refused: boolean): void {
    const state = this.#missing.get(piece.cid);
    state?.holders.delete(source);
    if (refused) state?.refusedBy.add(source);
    this.wake();
  }

  /** Checks and stores a piece; throws `NetworkError` `bad-message` if it is not what its name says. */
  put(piece: Piece, bytes: Uint8Array): void {
    const waiting = this.#missing.get(piece.cid)?.piece;
    if (!waiting) return;
    const lengthHolds = piece.length === undefined || bytes.length === piece.length;
    if (!lengthHolds || !matchesCid(bytes, piece.cid, sha256))
      throw new NetworkError(`received ${bytes.length} bytes that do not hash to ${piece.cid}`, {
        code: 'bad-message',
        cid: piece.cid,
        length: bytes.length,
      });
    this.#missing.delete(piece.cid);
    this.#orFatal(() => {
      if (this.#awaitsLists) this.#keepList(waiting, bytes);
      else if (waiting.length !== undefined) this.#keep(waiting, bytes);
      else if (hasManifest(piece.cid)) this.#expand(bytes);
      else {
        this.#setSize(bytes.length);
        if (!this.#sink) this.#blob = new Uint8Array(bytes.length);
        this.#keep(waiting, bytes);
      }
    });
    this.wake();
  }

  #keep({ offsets }: Piece, bytes: Uint8Array): void {
    for (const offset of offsets)
      if (this.#sink) this.#sink.write(offset / blobChunkBytes, bytes);
      else this.#blob.set(bytes, offset);
    this.#bytesHere += bytes.length * offsets.length;
    this.#refill();
  }

  #keepList({ offsets }: Piece, bytes: Uint8Array): void {
    for (const offset of offsets) this.#digests.set(bytes, offset);
    if (this.#missing.size > 0) return;
    this.#awaitsLists = false;
    this.#beginChunks({ size: this.#size as number, chunks: [this.#digests] });
  }

  /** Resolves at the next change, or when a slow piece may be asked again. */
  changed(): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, this.#hedgeMs);
      this.#waiters.push(() => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  /** Wakes whoever waits in `changed`. */
  wake(): void {
    const waiters = this.#waiters;
    this.#waiters = [];
    for (const wake of waiters) wake();
  }

  #expand(bytes: Uint8Array): void {
    const manifest = parseAnyManifest(bytes, Number.MAX_SAFE_INTEGER);
    if ('chunks' in manifest) {
      this.#beginChunks(manifest);
      return;
    }
    this.#setSize(manifest.size);
    this.#digests = new Uint8Array(chunkCount(manifest.size) * digestLength);
    this.#awaitsLists = true;
    for (const [position, digest] of manifest.lists.entries())
      this.#addChunk(digest, position, this.#digests.length);
  }

  #beginChunks(manifest: BlobManifest): void {
    const { size } = manifest;
    this.#setSize(size);
    this.#digests = packDigests(manifest);
    this.#held = this.#sink?.begin(encodeFullManifest(manifest));
    if (!this.#held) this.#blob = new Uint8Array(size);
    for (const position of this.#held ?? []) this.#bytesHere += chunkLength(size, position);
    this.#refill();
  }

  #setSize(size: number): void {
    if (size > this.#bytesMax) throw tooLong(size, this.#bytesMax);
    this.#size = size;
  }

  /** Makes pieces of the next windows of chunks, so that no source runs out of them. */
  #refill(): void {
    const count = this.#digests.length / digestLength;
    while (this.#next < count && this.#wantsWindow()) {
      const end = Math.min(count, this.#next + blobChunksMax);
      for (; this.#next < end; this.#next++)
        if (!this.#held?.has(this.#next))
          this.#addChunk(digestAt(this.#digests, this.#next), this.#next, this.#size as number);
    }
  }

  /** Counts chunks, not pieces: a blob of zeros would otherwise become one piece, written in one call. */
  #wantsWindow(): boolean {
    if (this.#missing.size >= piecesWaitingMin) return false;
    return (
      this.#missing.values().reduce((sum, { piece }) => sum + piece.offsets.length, 0) < piecesWaitingMin
    );
  }

  /** A chunk of so many bytes in all. Throws `BlobError` where equal digests would need unequal lengths. */
  #addChunk(digest: Uint8Array, position: number, size: number): void {
    const cid = cidOfDigest(digest);
    const length = chunkLength(size, position);
    const offset = position * blobChunkBytes;
    const equal = this.#missing.get(cid)?.piece;
    if (!equal) this.#add({ cid, offsets: [offset], length });
    else if (equal.length === length) equal.offsets.push(offset);
    else
      throw new BlobError(`blob manifest: chunk ${cid} would have ${equal.length} and ${length} bytes`, {
        code: 'bad-manifest',
        cid,
      });
  }

  #orFatal(work: () => void): void {
    try {
      work();
    } catch (cause) {
      if (cause instanceof BlobError)
        this.#fatal = new NetworkError(
          `${this.#cid} is not a valid blob: ${cause.message}`,
          { code: 'unavailable', cid: this.#cid },
          { cause },
        );
      else this.#fatal = cause instanceof Error ? cause : new Error(String(cause));
    }
  }

  #add(piece: Piece): void {
    this.#missing.set(piece.cid, { piece, holders: new Set(), refusedBy: new Set(), takenAtMs: 0 });
  }
}

function hand(state: State, source: string, now: number): Piece {
  state.holders.add(source);
  state.takenAtMs = now;
  return state.piece;
}

/** More bytes than the caller allows. */
const tooLong = (length: number, bytesMax: number): NetworkError =>
  new NetworkError(`expected a blob of at most ${bytesMax} bytes, got ${length}`, {
    code: 'too-long',
    length,
    lengthMax: bytesMax,
  });

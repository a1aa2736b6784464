/** Statements and transcripts as blobs. They are served from memory, since most statements are replaced within a second. */
import { blobChunkBytes, type Cid, cidOfDigest, nameBlob } from '@murmuration/base';
import type { ServedBlob } from '@murmuration/network';
import { hashBytes } from '@murmuration/store';
import { sumPartsMax } from '../defaults.ts';

/** As the egress log has it. */
export type SumBlob =
  { readonly kind: 'masked' | 'sum'; readonly name: Cid; readonly size: number } | { readonly kind: 'relay' };

interface Split {
  readonly cid: Cid;
  /** The chunks, and the manifest if there are several. */
  readonly parts: ReadonlyMap<Cid, Uint8Array>;
}

function split(bytes: Uint8Array): Split {
  const { cid, manifest, manifestBytes } = nameBlob(bytes, hashBytes);
  const parts = new Map(
    manifest.chunks.map((digest, at) => [
      cidOfDigest(digest),
      bytes.subarray(at * blobChunkBytes, (at + 1) * blobChunkBytes),
    ]),
  );
  return { cid, parts: manifestBytes ? parts.set(cid, manifestBytes) : parts };
}

export class SumBlobs {
  readonly #held = new Map<string | number, Split & { readonly bytes: Uint8Array; readonly blob: SumBlob }>();
  /** A part may leave after its blob was replaced. */
  readonly #served = new Map<Cid, SumBlob>();

  /** Replaces the blob of a site, or of a step. */
  hold(slot: string | number, bytes: Uint8Array, kind: SumBlob['kind']): Cid {
    const held = this.#held.get(slot);
    if (held?.bytes === bytes) return held.cid;
    const { cid, parts } = split(bytes);
    const blob = kind === 'relay' ? { kind } : { kind, name: cid, size: bytes.length };
    this.#held.set(slot, { cid, parts, bytes, blob });
    return cid;
  }

  open(part: Cid): ServedBlob | undefined {
    const held = this.#held.values().find(({ parts }) => parts.has(part));
    const bytes = held?.parts.get(part);
    if (!held || !bytes) return undefined;
    this.#served.delete(part);
    this.#served.set(part, held.blob);
    const [oldest] = this.#served.keys();
    if (oldest && this.#served.size > sumPartsMax) this.#served.delete(oldest);
    return { size: bytes.length, read: async (offset, length) => bytes.subarray(offset, offset + length) };
  }

  /** What a part that was opened belongs to. */
  wholeOf(part: Cid): SumBlob | undefined {
    return this.#served.get(part);
  }
}

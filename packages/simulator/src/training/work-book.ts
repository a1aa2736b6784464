/**
 * Follows pieces of work: what one peer trained between two announcements is a piece. A delta says those that were
 * ahead of θ when it was made, as if it said all of them; a block adds those of its deltas to θ. So the sum of θ and of
 * what all peers have ahead of it must hold each piece once (G4), however often chains were changed on the way.
 */
import type { Cid, PeerId } from '@murmuration/base';
import type { Block, BlockId } from '@murmuration/protocol';

/** How often each piece is there. */
export type Pieces = ReadonlyMap<number, number>;

export const noPieces: Pieces = new Map();

/** `to` + factor × `by`. */
export function add(to: Pieces, by: Pieces, factor: 1 | -1 = 1): Pieces {
  if (by.size === 0) return to;
  const sum = new Map(to);
  for (const [piece, count] of by) {
    const total = (sum.get(piece) ?? 0) + factor * count;
    if (total === 0) sum.delete(piece);
    else sum.set(piece, total);
  }
  return sum;
}

/** Where a peer gave a recovery up. */
interface Parting {
  readonly fork: BlockId;
  readonly end: BlockId;
  readonly carries: boolean;
}

export class WorkBook {
  /** Who made which piece. */
  readonly authors: PeerId[] = [];
  /** Pieces that no disk has any more, unless a block took them. */
  readonly dropped = new Set<number>();
  /** Deltas that their author knows nothing of, since it was put back to a time before them. */
  readonly forgotten = new Set<Cid>();
  /** Pieces in such deltas that were ahead where their author went back to, so that it sends them again: see G4. */
  readonly remade = new Set<number>();
  readonly #deltas = new Map<Cid, Pieces>();
  readonly #blocks = new Map<BlockId, { readonly parent: BlockId; readonly blobs: readonly Cid[] }>();
  readonly #carriers = new Map<PeerId, PeerId>();
  readonly #partings = new Map<BlockId, Parting[]>();

  /** A new piece joins those that are ahead; all of them are in the delta. */
  announce(blob: Cid, author: PeerId, ahead: Pieces): Pieces {
    const pieces = add(ahead, new Map([[this.authors.push(author) - 1, 1]]));
    this.#deltas.set(blob, pieces);
    this.forgotten.delete(blob);
    return pieces;
  }

  piecesOf(blob: Cid): Pieces {
    return this.#deltas.get(blob) ?? noPieces;
  }

  /** A block that some engine applied. */
  note({ id, parent, execution }: Block): void {
    this.#blocks.set(id, { parent, blobs: execution.inputs.map(({ blob }) => blob) });
  }

  /** What θ gained from one block to a later one of its chain; from the beginning on, if the first is not in it. */
  between(from: BlockId | undefined, to: BlockId): Pieces {
    return this.#piecesIn(this.#chainOf(from, to)).reduce((sum, pieces) => add(sum, pieces), noPieces);
  }

  /** A peer takes part in a recovery of which this one is to carry what is in it, should it be given up. */
  enter(peer: PeerId, carrier: PeerId | undefined): void {
    if (carrier) this.#carriers.set(peer, carrier);
  }

  /** A peer gave it up at this block. */
  part(peer: PeerId, fork: BlockId, end: BlockId): void {
    const [first = end] = this.#chainOf(fork, end);
    this.#partings.getOrInsert(first, []).push({ fork, end, carries: this.#carriers.get(peer) === peer });
  }

  /**
   * Pieces in blocks of recoveries that not everybody who gave them up knew as final: docs/protocol §10 says that they
   * may be lost, or counted twice. Blocks that `final` stands on were given up by nobody.
   */
  disputedBeside(final: BlockId): ReadonlySet<number> {
    const regular = new Set(this.#chainOf(undefined, final));
    return new Set(this.#partings.values().flatMap((ends) => this.#disputedIn(ends, regular)));
  }

  /** A peer's disk is put back to what it was when so many pieces had been made, and these were ahead of θ there. */
  restored(peer: PeerId, made: number, ahead: Pieces): void {
    for (const [blob, pieces] of this.#deltas) {
      const newest = Math.max(...pieces.keys());
      if (newest < made || this.authors[newest] !== peer) continue;
      this.dropped.add(newest);
      this.forgotten.add(blob);
      for (const piece of pieces.keys()) if (ahead.has(piece)) this.remade.add(piece);
    }
  }

  /** From the block after one to another, oldest first. */
  #chainOf(from: BlockId | undefined, to: BlockId): BlockId[] {
    const chain: BlockId[] = [];
    for (let at: BlockId | undefined = to; at !== undefined && at !== from; at = this.#blocks.get(at)?.parent)
      chain.unshift(at);
    return chain;
  }

  /** Of each delta in these blocks. */
  #piecesIn(blocks: readonly BlockId[]): Pieces[] {
    return blocks.flatMap((id) => this.#blocks.get(id)?.blobs ?? []).map((blob) => this.piecesOf(blob));
  }

  /** Pieces of the blocks that not all who parted knew; of all blocks, where nobody carries. */
  #disputedIn(ends: readonly Parting[], regular: ReadonlySet<BlockId>): number[] {
    const chains = ends.map(({ fork, end }) => this.#chainOf(fork, end));
    const isCarried = ends.some(({ carries }) => carries);
    // Those who adopt a recovery do not part from it, and know only its regular blocks as final.
    const isAdopted = chains.some(([first]) => first !== undefined && regular.has(first));
    const known = isCarried && !isAdopted ? Math.min(...chains.map(({ length }) => length)) : 0;
    const unknown = chains.flatMap((chain) => chain.slice(known)).filter((id) => !regular.has(id));
    return this.#piecesIn(unknown).flatMap((pieces) => [...pieces.keys()]);
  }
}

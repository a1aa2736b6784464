import { longWordSymbols } from '../defaults.ts';
import { grown } from '../grown.ts';
import { type Merges, none } from './merges.ts';
import type { TokenList } from './token-list.ts';

/**
 * Merges the symbols of a word until no pair of neighbours merges, always the pair of lowest rank that stands first.
 */
export class SymbolMerger {
  symbols = new Int32Array(256);
  length = 0;
  /** Where in `merges` the pair of each symbol and its next one stands, and its rank. */
  private places = new Int32Array(256);
  private ranks = new Int32Array(256);
  private readonly merges: Merges;

  constructor(merges: Merges) {
    this.merges = merges;
  }

  /** Forgets the last word, and makes room for one of so many symbols. */
  begin(count: number): void {
    this.length = 0;
    if (count <= this.symbols.length) return;
    this.symbols = new Int32Array(2 * count);
    this.places = new Int32Array(2 * count);
    this.ranks = new Int32Array(2 * count);
  }

  push(symbol: number): void {
    this.symbols[this.length++] = symbol;
  }

  finish(tokens: TokenList): void {
    const { length } = this;
    if (length > 1)
      if (length <= longWordSymbols) this.mergeShort();
      else this.mergeLong();
    tokens.reserve(this.length);
    const { ids } = tokens;
    for (let at = 0; at < this.length; at++) ids[tokens.length + at] = this.symbols[at] as number;
    tokens.length += this.length;
  }

  /** Looks for the lowest rank each time: the fastest for short words. */
  private mergeShort(): void {
    const { symbols, places, ranks, merges } = this;
    let last = this.length - 1;
    for (let at = 0; at < last; at++) {
      const place = merges.find(symbols[at] as number, symbols[at + 1] as number);
      places[at] = place;
      ranks[at] = merges.rankAt(place);
    }
    for (;;) {
      let lowest = none;
      let first = 0;
      for (let at = 0; at < last; at++)
        if ((ranks[at] as number) < lowest) {
          lowest = ranks[at] as number;
          first = at;
        }
      if (lowest === none) break;
      symbols[first] = merges.mergedAt(places[first] as number);
      last--;
      for (let at = first + 1; at <= last; at++) {
        symbols[at] = symbols[at + 1] as number;
        places[at] = places[at + 1] as number;
        ranks[at] = ranks[at + 1] as number;
      }
      if (first < last) this.look(first, first + 1);
      if (first > 0) this.look(first - 1, first);
    }
    this.length = last + 1;
  }

  private look(at: number, next: number): void {
    const place = this.merges.find(this.symbols[at] as number, this.symbols[next] as number);
    this.places[at] = place;
    this.ranks[at] = this.merges.rankAt(place);
  }

  /** Keeps the pairs in a heap, and the symbols in a list: time grows with n·log n. */
  private mergeLong(): void {
    const { symbols, places, ranks, merges, length } = this;
    const next = new Int32Array(length);
    const previous = new Int32Array(length);
    const pairs = new PairHeap(length);
    const lookAt = (at: number): void => {
      const after = next[at] as number;
      if (after === length) ranks[at] = none;
      else this.look(at, after);
      if (ranks[at] !== none) pairs.push(ranks[at] as number, at);
    };
    for (let at = 0; at < length; at++) {
      next[at] = at + 1;
      previous[at] = at - 1;
    }
    for (let at = 0; at < length; at++) lookAt(at);
    while (pairs.size > 0) {
      const at = pairs.pop();
      if (ranks[at] !== pairs.poppedRank) continue;
      symbols[at] = merges.mergedAt(places[at] as number);
      const gone = next[at] as number;
      const after = next[gone] as number;
      ranks[gone] = none;
      next[at] = after;
      if (after < length) previous[after] = at;
      lookAt(at);
      if (at > 0) lookAt(previous[at] as number);
    }
    let count = 0;
    for (let at = 0; at < length; at = next[at] as number) symbols[count++] = symbols[at] as number;
    this.length = count;
  }
}

const positions = 2 ** 31;

/** Pairs by rank, then by position. */
class PairHeap {
  size = 0;
  poppedRank = 0;
  private keys: Float64Array<ArrayBuffer>;

  constructor(capacity: number) {
    this.keys = new Float64Array(capacity);
  }

  push(rank: number, position: number): void {
    if (this.size === this.keys.length) this.keys = grown(this.keys);
    const { keys } = this;
    const key = rank * positions + position;
    let at = this.size++;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const above = keys[parent] as number;
      if (above <= key) break;
      keys[at] = above;
      at = parent;
    }
    keys[at] = key;
  }

  /** The position; `poppedRank` is its rank. */
  pop(): number {
    const { keys } = this;
    const lowest = keys[0] as number;
    const key = keys[--this.size] as number;
    const { size } = this;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= size) break;
      if (child + 1 < size && (keys[child + 1] as number) < (keys[child] as number)) child++;
      const below = keys[child] as number;
      if (below >= key) break;
      keys[at] = below;
      at = child;
    }
    keys[at] = key;
    this.poppedRank = Math.floor(lowest / positions);
    return lowest - this.poppedRank * positions;
  }
}

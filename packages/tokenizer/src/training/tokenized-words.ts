/**
 * Words as tokens: bytes at first, and longer tokens with each pair that is joined.
 *
 * All words lie in one array, byte by byte, with boundaries between them. A token is written at its first and at its
 * last byte, so both neighbours of a place are found without links. The places where a pair begins are a doubly linked
 * list. Joining a pair visits these places alone, and moves the pairs beside them to the lists of new pairs; so a pair
 * only gets rarer once both of its tokens are there.
 */
import { grown } from '../grown.ts';
import { PairTable } from './pair-table.ts';
import { boundary, type WordList } from './word-list.ts';

const none = -1;

export class TokenizedWords {
  readonly pairs = new PairTable();
  readonly #words: WordList;
  /** By place: its word, its token, the pair that begins there, and the neighbours in the list of that pair. */
  readonly #wordAt: Int32Array;
  readonly #tokenAt: Int32Array;
  readonly #pairAt: Int32Array;
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  /** By pair: the first place and the number of places, and the weight of their words. */
  #first = new Int32Array(2 ** 16);
  #places = new Int32Array(2 ** 16);
  #weights = new Float64Array(2 ** 16);
  /** By token. */
  readonly #bytes: number[] = new Array(256).fill(1);

  constructor(words: WordList) {
    const places = words.bytes.length;
    this.#words = words;
    this.#tokenAt = Int32Array.from(words.bytes);
    this.#wordAt = new Int32Array(places);
    this.#pairAt = new Int32Array(places).fill(none);
    this.#next = new Int32Array(places);
    this.#previous = new Int32Array(places);
    for (let place = 1, word = 0; place < places - 1; place += 1) {
      this.#wordAt[place] = word;
      const token = this.#tokenAt[place]!;
      const next = this.#tokenAt[place + 1]!;
      if (token === boundary) word += 1;
      else if (next !== boundary) this.#add(place, token, next);
    }
  }

  /** How much the words weigh in which a pair stands. */
  weightOf(pair: number): number {
    return this.#weights[pair]!;
  }

  occursOften(pair: number, occurrencesMin: number): boolean {
    let occurrences = 0;
    for (let place = this.#first[pair]!; place !== none; place = this.#next[place]!) {
      occurrences += this.#words.occurrences[this.#wordAt[place]!]!;
      if (occurrences >= occurrencesMin) return true;
    }
    return false;
  }

  /** Makes one token of two wherever they stand side by side. */
  join(pair: number): void {
    const left = this.pairs.left[pair]!;
    const leftBytes = this.#bytes[left]!;
    const bytes = leftBytes + this.#bytes[this.pairs.right[pair]!]!;
    const token = this.#bytes.push(bytes) - 1;
    for (const place of this.#placesOf(pair)) {
      const isTaken = this.#pairAt[place] !== pair;
      if (isTaken) continue;
      const end = place + bytes;
      const before = this.#tokenAt[place - 1]!;
      const after = this.#tokenAt[end]!;
      this.#remove(place);
      if (before !== boundary) {
        const start = place - this.#bytes[before]!;
        this.#remove(start);
        this.#add(start, before, token);
      }
      if (after !== boundary) {
        this.#remove(place + leftBytes);
        this.#add(place, token, after);
      }
      this.#tokenAt[place] = token;
      this.#tokenAt[end - 1] = token;
    }
  }

  /** How many tokens each word takes. */
  countTokens(): Int32Array {
    const counts = new Int32Array(this.#words.occurrences.length);
    for (let place = 1; place < this.#tokenAt.length;) {
      const token = this.#tokenAt[place]!;
      if (token !== boundary) counts[this.#wordAt[place]!]! += 1;
      place += this.#bytes[token]!;
    }
    return counts;
  }

  /** From left to right where they may overlap, as in "aaa". */
  #placesOf(pair: number): Int32Array {
    const places = new Int32Array(this.#places[pair]!);
    let place = this.#first[pair]!;
    for (let at = 0; at < places.length; at += 1) {
      places[at] = place;
      place = this.#next[place]!;
    }
    return this.pairs.left[pair] === this.pairs.right[pair] ? places.sort() : places;
  }

  #add(place: number, left: number, right: number): void {
    const pair = this.pairs.numberOf(left, right);
    if (pair === this.#first.length) this.#grow();
    const next = this.#places[pair] === 0 ? none : this.#first[pair]!;
    if (next !== none) this.#previous[next] = place;
    this.#next[place] = next;
    this.#previous[place] = none;
    this.#first[pair] = place;
    this.#pairAt[place] = pair;
    this.#places[pair]! += 1;
    this.#weights[pair]! += this.#words.weights[this.#wordAt[place]!]!;
  }

  #remove(place: number): void {
    const pair = this.#pairAt[place]!;
    const next = this.#next[place]!;
    const previous = this.#previous[place]!;
    if (previous === none) this.#first[pair] = next;
    else this.#next[previous] = next;
    if (next !== none) this.#previous[next] = previous;
    this.#pairAt[place] = none;
    this.#places[pair]! -= 1;
    this.#weights[pair]! -= this.#words.weights[this.#wordAt[place]!]!;
  }

  #grow(): void {
    this.#first = grown(this.#first);
    this.#places = grown(this.#places);
    this.#weights = grown(this.#weights);
  }
}

import type { ReadFile, TextPiece, TextTaker } from '@murmuration/documents';

/** Keeps an even part of some texts in memory, as much as fits: each piece, or every second, fourth, … one. */
export class SampledTexts implements TextTaker {
  readonly #bytesMax: number;
  #pieces: (TextPiece & { readonly number: number })[] = [];
  #size = 0;
  #stride = 1;
  #next = 0;
  /** Where the file began that is being read. */
  #file = 0;
  #bytes = 0;
  #bytesBeforeFile = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get texts(): readonly Uint8Array[] {
    return this.#pieces.map(({ bytes }) => bytes);
  }

  get pieces(): readonly TextPiece[] {
    return this.#pieces;
  }

  /** Of all pieces, kept or not. */
  get count(): number {
    return this.#next;
  }

  get bytes(): number {
    return this.#bytes;
  }

  recall(): undefined {
    return undefined;
  }

  take({ bytes, turns }: TextPiece): void {
    this.#bytes += bytes.length;
    const number = this.#next++;
    if (number % this.#stride !== 0) return;
    this.#pieces.push({ number, bytes: Uint8Array.from(bytes), ...(turns && { turns }) });
    this.#size += bytes.length;
    while (this.#size > this.#bytesMax && this.#pieces.length > 1) this.#thinOut();
  }

  keep(_: ReadFile): number {
    this.#file = this.#next;
    this.#bytesBeforeFile = this.#bytes;
    return 0;
  }

  drop(): void {
    this.#only(({ number }) => number < this.#file);
    this.#next = this.#file;
    this.#bytes = this.#bytesBeforeFile;
  }

  #thinOut(): void {
    this.#stride *= 2;
    this.#only(({ number }) => number % this.#stride === 0);
  }

  #only(wanted: (piece: { readonly number: number }) => boolean): void {
    this.#pieces = this.#pieces.filter(wanted);
    this.#size = this.#pieces.reduce((sum, { bytes }) => sum + bytes.length, 0);
  }
}

import type { FileMark, ReadFile, TextPiece, TextTaker } from '../src/text-taker.ts';

/** A taker that remembers what it was given. Its tokens are bytes. */
export class MemoryTaker implements TextTaker {
  readonly kept: ReadFile[] = [];
  /** Of files that count. */
  readonly pieces: TextPiece[] = [];
  #open: TextPiece[] = [];
  readonly #known: ReadonlyMap<string, ReadFile>;

  /** Recalls these files, and others not. */
  constructor(known: readonly ReadFile[] = []) {
    this.#known = new Map(known.map((file) => [file.path, file]));
  }

  recall({ path, size, modifiedMs, field, speaker }: FileMark): ReadFile | undefined {
    const file = this.#known.get(path);
    return file?.size === size &&
      file.modifiedMs === modifiedMs &&
      file.field === field &&
      file.speaker === speaker
      ? file
      : undefined;
  }

  take(piece: TextPiece): void {
    this.#open.push({ ...piece, bytes: Uint8Array.from(piece.bytes) });
  }

  keep(file: ReadFile): number {
    this.kept.push(file);
    this.pieces.push(...this.#open);
    this.#open = [];
    return file.bytes;
  }

  drop(): void {
    this.#open = [];
  }

  /** With the pieces of each text put together. */
  get texts(): readonly string[] {
    const texts: string[] = [];
    let open: Uint8Array[] = [];
    for (const { bytes, isContinued } of this.pieces) {
      open.push(bytes);
      if (isContinued) continue;
      texts.push(Buffer.concat(open).toString());
      open = [];
    }
    return texts;
  }
}

import { createHash, type Hash, hash } from 'node:crypto';
import type { TextPiece } from '../text-taker.ts';

/** What stays of a text however programs save it: another form of letters, or other spaces, make no other text. */
export const lettersOf = (text: string): string => text.normalize('NFC').replace(/\s+/g, '');

/** Equal where a text names no unit, and so is one by itself, unless it shares its identity or has a group. */
export interface TextDigests {
  readonly unit: Buffer;
  readonly content: Buffer;
}

/** Hashes the content and the unit of texts that come in pieces. */
export class TextMarker {
  readonly #unitField: string | undefined;
  /** Of a text that is in pieces. */
  #hash: Hash | undefined;
  /** A piece may end within a letter. */
  #decoder = new TextDecoder();

  constructor(unitField: string | undefined) {
    this.#unitField = unitField;
  }

  /** Returns the digests with the last piece of a text. */
  take(piece: TextPiece): TextDigests | undefined {
    const content = this.#digest(piece);
    if (!content) return undefined;
    this.reset();
    const { unit, sharesIdentity, ownIdentity, group, bytes } = piece;
    const own =
      sharesIdentity || group
        ? hash('sha256', group ?? lettersOf(ownIdentity ?? this.#decoder.decode(bytes)), 'buffer')
        : content;
    return {
      content,
      unit: unit === undefined ? own : hash('sha256', `${this.#unitField}=${unit}`, 'buffer'),
    };
  }

  #digest({ bytes, identity, isContinued = false }: TextPiece): Buffer | undefined {
    const letters = lettersOf(identity ?? this.#decoder.decode(bytes, { stream: isContinued }));
    // Most texts are one piece, for which this takes a third of the time.
    if (!isContinued && !this.#hash) return hash('sha256', letters, 'buffer');
    this.#hash ??= createHash('sha256');
    this.#hash.update(letters);
    return isContinued ? undefined : this.#hash.digest();
  }

  reset(): void {
    if (this.#hash) this.#decoder = new TextDecoder();
    this.#hash = undefined;
  }
}

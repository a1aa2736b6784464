/**
 * What is known of each text of a store that has whole texts, 28 bytes in the column `texts`: the marks of its unit and of
 * its content as uint64, then as uint32 its tokens with those that begin and end it, the bytes that it predicts, and their
 * tokens. Its tokens stand in the other column, in the same order.
 */

import { writtenPieceBytes } from '../defaults.ts';
import type { Column } from './column.ts';
import type { TokenBytes } from './stored-tokens.ts';
import type { Columns, StoredFile } from './token-store.ts';
import type { WrittenCounts } from './token-writer.ts';

export const unitColumns = ['tokens', 'texts'] as const;
export type UnitColumn = (typeof unitColumns)[number];

const markBytes = 8;
const numbersAt: number = 2 * markBytes;
const textBytes: number = numbersAt + 3 * 4;

/** Longer texts end here: their numbers have 32 bits. */
export const unitTokensMax: number = 2 ** 31;

export function appendUnitText(
  column: Pick<Column, 'append'>,
  digests: { readonly unit: Uint8Array; readonly content: Uint8Array },
  { tokens, bytes, textTokens }: WrittenCounts,
): void {
  const packed = new Uint8Array(textBytes);
  packed.set(digests.unit.subarray(0, markBytes));
  packed.set(digests.content.subarray(0, markBytes), markBytes);
  new Uint32Array(packed.buffer, numbersAt, 3).set([tokens, bytes, textTokens]);
  column.append(packed);
}

export interface UnitStore {
  readonly columns: Columns<UnitColumn>;
  /** Those that count, in their order. */
  readonly files: readonly StoredFile<UnitColumn>[];
  readonly tokenBytes: TokenBytes;
}

/**
 * Hears of a text: the mark of its unit is the 8 bytes of `marks` from `at` on, that of its content the next 8. Its tokens
 * begin at the byte `start`.
 */
export type VisitText = (text: WrittenCounts, start: number, marks: Uint8Array, at: number) => void;

/** Goes through all texts that predict something. */
export function forEachText({ columns, files, tokenBytes }: UnitStore, visit: VisitText): void {
  const piece = new Uint8Array(textBytes * Math.floor(writtenPieceBytes / textBytes));
  const numbers = new Uint32Array(piece.buffer);
  for (const { extents } of files) {
    let start = extents.tokens.start;
    for (let from = extents.texts.start; from < extents.texts.end; from += piece.length) {
      const part = piece.subarray(0, extents.texts.end - from);
      columns.texts.read(part, from);
      for (let at = 0; at < part.length; at += textBytes) {
        const place = (at + numbersAt) / 4;
        const tokens = numbers[place] as number;
        const bytes = numbers[place + 1] as number;
        const textTokens = numbers[place + 2] as number;
        if (tokens > 1 && textTokens > 0) visit({ tokens, bytes, textTokens }, start, part, at);
        start += tokens * tokenBytes;
      }
    }
  }
}

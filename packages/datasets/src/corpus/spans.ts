/**
 * The column `spans`: three float64 for each conversation or passage in `training`. They are its kind, its first token
 * among those of its file, and its length.
 */

import type { Span } from '@murmuration/recipe/ingredients';
import type { Tokenizer } from '@murmuration/tokenizer';
import { writtenPieceBytes } from '../defaults.ts';
import { Column } from './column.ts';
import { tokenBytesOf } from './stored-tokens.ts';
import type { StoredFile } from './token-store.ts';

/** By their numbers on disk. */
export const spanKinds: readonly Span['kind'][] = ['conversation', 'passage'];

const spanValues = 3;

export function appendSpan(column: Pick<Column, 'append'>, { kind, start, length }: Span): void {
  column.append(Float64Array.of(spanKinds.indexOf(kind), start, length));
}

/** The spans of the stream that these files make. */
export function* spansOf(
  path: string,
  files: readonly StoredFile[],
  { vocabulary }: Pick<Tokenizer, 'vocabulary'>,
): Generator<Span> {
  const column = new Column(path);
  const piece = new Float64Array(spanValues * Math.floor(writtenPieceBytes / 8 / spanValues));
  let before = 0;
  try {
    for (const { spans, training } of files.map(({ extents }) => extents)) {
      for (let from = spans.start; from < spans.end; from += piece.byteLength) {
        const part = piece.subarray(0, (spans.end - from) / 8);
        column.read(part, from);
        for (let at = 0; at < part.length; at += spanValues)
          yield {
            kind: spanKinds[part[at] as number] as Span['kind'],
            start: before + (part[at + 1] as number),
            length: part[at + 2] as number,
          };
      }
      before += (training.end - training.start) / tokenBytesOf(vocabulary);
    }
  } finally {
    column.close();
  }
}

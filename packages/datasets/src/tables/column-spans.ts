import type { TableColumn } from '@murmuration/base';
import { byteTokenizer } from '@murmuration/tokenizer';
import { encodingOf } from './encodings.ts';

/** Where a table's column lies in a row of the model's inputs. */
export interface ColumnSpans {
  readonly name: string;
  readonly spans: readonly { readonly input: string; readonly start: number; readonly end: number }[];
}

export function columnSpansOf(columns: readonly TableColumn[]): readonly ColumnSpans[] {
  const filled = new Map<string, number>();
  return columns.map((column) => ({
    name: column.name,
    spans: encodingOf(column, { tokenizer: byteTokenizer }).parts.map(({ input, width = 1 }) => {
      const start = filled.get(input) ?? 0;
      filled.set(input, start + width);
      return { input, start, end: start + width };
    }),
  }));
}

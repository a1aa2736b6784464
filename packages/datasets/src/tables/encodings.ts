/** How the cells of each type of column become model inputs. `table-export.ts` in `onnx` has the same as a graph. */
import { namesInWords, type TableColumn, tableClip } from '@murmuration/base';
import type { Tokenizer } from '@murmuration/tokenizer';
import type { ArrayType } from '../arrays/npy.ts';
import type { InputArray } from '../batches/inputs.ts';
import { type Cell, categoryIndexer, isMissing, numberOf } from './cells.ts';
import type { Notation } from './read-rows.ts';

/** Values that a column contributes to a model input. The parts of one input are concatenated in column order. */
export interface InputPart {
  readonly input: string;
  readonly type: ArrayType;
  /** Values per row; absent for an input of shape [batch]. */
  readonly width?: number;
  write(row: number, target: InputArray, at: number): void;
}

/** Holds one column's values. */
export interface Encoding {
  /** Stores a cell, over what that row had. Returns `false` if the cell is invalid. */
  set(row: number, cell: Cell, notation: Notation): boolean;
  /** Completes "expected" in the message about an invalid cell. */
  readonly expected: string;
  readonly parts: readonly InputPart[];
}

const blockRows = 4_096;

/** A float32 for each row, which grows without being copied. */
export class RowValues {
  readonly #blocks: Float32Array[] = [];

  set(row: number, value: number): void {
    const index = Math.floor(row / blockRows);
    this.#blocks[index] ??= new Float32Array(blockRows);
    this.#blocks[index][row % blockRows] = value;
  }

  get(row: number): number {
    return this.#blocks[Math.floor(row / blockRows)]?.[row % blockRows] as number;
  }
}

interface Scaling {
  readonly center: number;
  readonly scale: number;
}

/** If no cell has shown the notation, `1,234` is 1234 only where that fits the column's scaling. */
export function scaledNumberOf(cell: Cell, { mark, isSure }: Notation, { center, scale }: Scaling): number {
  const value = numberOf(cell, mark);
  if (isSure || Math.abs(value - center) <= tableClip * scale) return value;
  const other = numberOf(cell, mark === '.' ? ',' : '.');
  return Math.abs(other) < Math.abs(value) && Math.abs(other - center) <= tableClip * scale ? other : value;
}

type Of<Type extends TableColumn['type']> = Extract<TableColumn, { readonly type: Type }>;

/** The scaled and clipped value, 0 if it is missing, and then 1 if it is missing. */
function numberEncoding(column: Of<'number'>): Encoding {
  const values = new RowValues();
  const [center, scale] = [Math.fround(column.center), Math.fround(column.scale)];
  return {
    expected: 'a number or an empty cell',
    set(row, cell, notation) {
      const value = scaledNumberOf(cell, notation, column);
      values.set(row, value);
      return !Number.isNaN(value) || isMissing(cell) || cell === 'None';
    },
    parts: [
      {
        input: 'features',
        type: 'float32',
        width: 2,
        write(row, target, at) {
          const scaled = Math.fround(values.get(row) - center) / scale;
          target[at] = Number.isNaN(scaled) ? 0 : Math.max(-tableClip, Math.min(tableClip, scaled));
          target[at + 1] = Number(Number.isNaN(scaled));
        },
      },
    ],
  };
}

/** One-hot, and all zeros if it is missing. */
function categoryEncoding({ categories }: Of<'category'>): Encoding {
  const values = new RowValues();
  const indexOf = categoryIndexer(categories);
  return {
    expected: `one of the run's categories (${namesInWords(categories)}) or an empty cell`,
    set(row, cell) {
      const index = indexOf(cell);
      values.set(row, index ?? -1);
      return index !== undefined || isMissing(cell);
    },
    parts: [
      {
        input: 'features',
        type: 'float32',
        width: categories.length,
        write(row, target, at) {
          const index = values.get(row);
          for (let each = 0; each < categories.length; each++) target[at + each] = Number(each === index);
        },
      },
    ],
  };
}

/** What an encoding may need besides its column. */
export interface EncodingContext {
  readonly tokenizer?: Tokenizer | undefined;
}

const encodings: {
  readonly [Type in TableColumn['type']]?: (column: Of<Type>, context: EncodingContext) => Encoding;
} = { number: numberEncoding, category: categoryEncoding };

export function encodingOf(column: TableColumn, context: EncodingContext): Encoding {
  const make = encodings[column.type];
  if (!make) throw new TypeError(`A column of type ${column.type} has no encoding.`);
  return make(column as never, context);
}

/** How the cells of each type of column become model inputs. `table-export.ts` in `onnx` has the same as a graph. */
import {
  EngineError,
  missingCodesOf,
  namesInWords,
  type Scaling,
  type TableColumn,
  type TableReading,
  tableClip,
} from '@murmuration/base';
import type { TokenIds, Tokenizer } from '@murmuration/tokenizer';
import type { ArrayType } from '../arrays/npy.ts';
import type { InputArray } from '../batches/inputs.ts';
import type { SamplesReport } from '../batches/reports.ts';
import { tableCellsMax } from '../defaults.ts';
import { boundOf, type Cell, categoryIndexer, isMissing, numberOf } from './cells.ts';
import type { Notation } from './read-rows.ts';

/** Values that a column contributes to a model input. The parts of one input are concatenated in column order. */
export interface InputPart {
  readonly input: string;
  readonly type: ArrayType;
  /** Values per row; absent for an input of shape [batch]. */
  readonly width?: number;
  write(row: number, target: InputArray, at: number): void;
  /** Of text: how many of the first rows are too long. */
  truncated?(rows: number): SamplesReport['truncated'];
}

/** Holds one column's values. */
export interface Encoding {
  /** Stores a cell, over what that row had. Returns `false` if the cell is invalid; it is then stored as missing. */
  set(row: number, cell: Cell, notation: Notation): boolean;
  /** Completes "expected" in the message about an invalid cell. */
  readonly expected: string;
  readonly parts: readonly InputPart[];
  /** A number or an index for each row, NaN where it is missing. */
  readonly values?: RowValues;
}

const blockRows = 4_096;

/** A number for each row, which grows without being copied. */
export class RowValues {
  readonly #blocks: (Float32Array | Float64Array)[] = [];
  readonly #Block: Float32ArrayConstructor | Float64ArrayConstructor;

  constructor(Block: Float32ArrayConstructor | Float64ArrayConstructor = Float32Array) {
    this.#Block = Block;
  }

  set(row: number, value: number): void {
    const index = Math.floor(row / blockRows);
    this.#blocks[index] ??= new this.#Block(blockRows);
    this.#blocks[index][row % blockRows] = value;
  }

  get(row: number): number {
    return this.#blocks[Math.floor(row / blockRows)]?.[row % blockRows] as number;
  }
}

/** If no cell has shown the notation, `1,234` is 1234 only where that fits the column's scaling. */
function scaledNumberOf(cell: Cell, { mark, isSure }: Notation, { center, scale }: Scaling): number {
  const value = numberOf(cell, mark);
  if (isSure || Math.abs(value - center) <= tableClip * scale) return value;
  const other = numberOf(cell, mark === '.' ? ',' : '.');
  return Math.abs(other) < Math.abs(value) && Math.abs(other - center) <= tableClip * scale ? other : value;
}

/** Returns a function from a cell to its number: NaN if it is missing, `undefined` if it is invalid. */
export function numberReader(
  scaling: Scaling,
  reading: TableReading,
): (cell: Cell, notation: Notation) => number | undefined {
  // As float32, which is what an export receives.
  const codes = missingCodesOf(scaling, reading).map(Math.fround);
  return (cell, notation) => {
    const bound = reading && boundOf(cell);
    const value = scaledNumberOf(bound ?? cell, notation, scaling);
    if (Number.isNaN(value)) return isMissing(cell) || cell === 'None' ? value : undefined;
    return bound === undefined && codes.includes(Math.fround(value)) ? Number.NaN : value;
  };
}

/** The bound that the model reads instead of a value. Absent for a rare flag's other value, which loses nothing by it. */
export function clippedTo(value: number, { center, scale }: Scaling): number | undefined {
  const distance = Math.abs(value - center);
  const isFlag = Number.isInteger(value) && Math.abs(distance - 1) <= scale / 2;
  return distance > tableClip * scale && !isFlag
    ? center + Math.sign(value - center) * tableClip * scale
    : undefined;
}

type Of<Type extends TableColumn['type']> = Extract<TableColumn, { readonly type: Type }>;

/** The scaled and clipped value, 0 if it is missing, and then 1 if it is missing. */
function numberEncoding(column: Of<'number'>, { reading }: EncodingContext): Encoding {
  const read = numberReader(column, reading);
  const values = new RowValues();
  const [center, scale] = [Math.fround(column.center), Math.fround(column.scale)];
  return {
    expected: 'a number or an empty cell',
    set(row, cell, notation) {
      const value = read(cell, notation);
      values.set(row, value ?? Number.NaN);
      return value !== undefined;
    },
    values,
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
function categoryEncoding({ categories }: Of<'category'>, { reading }: EncodingContext): Encoding {
  const values = new RowValues();
  const indexOf = categoryIndexer(categories, reading);
  return {
    expected: `one of the run's categories (${namesInWords(categories)}) or an empty cell`,
    set(row, cell) {
      const index = indexOf(cell);
      values.set(row, index ?? Number.NaN);
      return index !== undefined || isMissing(cell);
    },
    values,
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
  /** That of the run's schema. */
  readonly reading?: TableReading;
}

/**
 * The inputs `input_ids` and `attention_mask` of an encoder: a text's first tokens between the tokenizer's special
 * tokens, as with `truncation=True` in `transformers`, padded with zeros. Every cell is valid, also an empty one.
 */
function textEncoding({ name, context }: Of<'text'>, { tokenizer }: EncodingContext): Encoding {
  if (!tokenizer) throw new TypeError(`The text column ${name} needs the run's tokenizer.`);
  const [before = [], after = []] = [tokenizer.begin, tokenizer.end].map((id) =>
    id === undefined ? [] : [id],
  );
  const room = context - before.length - after.length;
  /** With one token more than there is room for, where a text is truncated. */
  const texts: TokenIds[] = [];
  let held = 0;
  const part = (input: string, entryOf: (token: number) => bigint): InputPart => ({
    input,
    type: 'int64',
    width: context,
    write(row, target, at) {
      const tokens = [...before, ...(texts[row] as TokenIds).subarray(0, room), ...after];
      (target as BigInt64Array).fill(0n, at, at + context).set(tokens.map(entryOf), at);
    },
  });
  return {
    expected: 'text',
    set(row, cell) {
      // File formats differ in line ends and in the spaces that they keep around a cell.
      const tokens = tokenizer.encode(String(cell).trim().replace(/\r\n?/g, '\n')).slice(0, room + 1);
      held += tokens.length - (texts[row]?.length ?? 0);
      texts[row] = tokens;
      if (held <= tableCellsMax) return true;
      throw new EngineError(
        `Cannot use the column ${JSON.stringify(name)}: it has more than ${tableCellsMax} tokens. Pass fewer rows.`,
        { code: 'bad-data-path' },
      );
    },
    parts: [
      {
        ...part('input_ids', BigInt),
        truncated: (rows) => ({
          count: texts.slice(0, rows).filter(({ length }) => length > room).length,
          context,
        }),
      },
      part('attention_mask', () => 1n),
    ],
  };
}

const encodings: {
  readonly [Type in TableColumn['type']]: (column: Of<Type>, context: EncodingContext) => Encoding;
} = { number: numberEncoding, category: categoryEncoding, text: textEncoding };

export function encodingOf(column: TableColumn, context: EncodingContext): Encoding {
  return encodings[column.type](column as never, context);
}

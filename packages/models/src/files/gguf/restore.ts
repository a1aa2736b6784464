import type { Checkpoint } from '../../checkpoint.ts';
import { CheckpointError } from '../../errors.ts';
import { decoderIn } from '../../graph-of.ts';

/** Takes back what llama.cpp's converter did to a weight. */
export interface Restore {
  shape(shape: readonly number[]): readonly number[];
  values: Rearrange;
  /** What the converter did. */
  convert: Rearrange;
  /** It reorders a matrix's inputs, not its outputs. */
  readonly ofInputs?: true;
}

type Rearrange = (
  values: Float32Array,
  shape: readonly number[],
  config: Checkpoint['config'],
) => Float32Array;

const sameShape = (shape: readonly number[]): readonly number[] => shape;

/** Takes the values as matrices [rows, columns] of stretches of so many values, and transposes each matrix. */
function transposeEach(values: Float32Array, { rows, columns, stretch }: Places): Float32Array {
  const size = rows * columns * stretch;
  if (![rows, columns, stretch].every(Number.isInteger) || values.length % size !== 0)
    throw new CheckpointError(
      `A tensor of ${values.length} values and ${columns} columns cannot be split into attention heads. ` +
        'Download the model again.',
      {
        code: 'bad-checkpoint',
      },
    );
  const transposed = new Float32Array(values.length);
  for (let start = 0; start < values.length; start += size)
    for (let row = 0; row < rows; row++)
      for (let column = 0; column < columns; column++) {
        const from = start + (row * columns + column) * stretch;
        const to = start + (column * rows + row) * stretch;
        if (stretch === 1) transposed[to] = values[from] as number;
        else transposed.set(values.subarray(from, from + stretch), to);
      }
  return transposed;
}

/** How a matrix of stretches lies in llama.cpp. */
interface Places {
  readonly rows: number;
  readonly columns: number;
  readonly stretch: number;
}

const rearranged = (
  shapeOf: Restore['shape'],
  placesOf: (shape: readonly number[], config: Checkpoint['config']) => Places,
): Restore => ({
  shape: shapeOf,
  values: (values, shape, config) => transposeEach(values, placesOf(shape, config)),
  convert(values, shape, config) {
    const { rows, columns, stretch } = placesOf(shapeOf(shape), config);
    return transposeEach(values, { rows: columns, columns: rows, stretch });
  },
});

const widthOf = (shape: readonly number[]): number => shape[1] ?? 1;

/** GPT-2 has its matrices as [in, out]. */
export const transposed: Restore = rearranged(
  (shape) => shape.toReversed(),
  (shape) => ({ rows: shape[0] as number, columns: widthOf(shape), stretch: 1 }),
);

/** Llama turns the first half of a head's channels with the second; llama.cpp has each such pair side by side. */
export const halvesOfHeads = (headCount: 'heads' | 'keyHeads'): Restore =>
  rearranged(sameShape, (shape, config) => ({
    rows: (shape[0] as number) / decoderIn({ config })[headCount] / 2,
    columns: 2,
    stretch: widthOf(shape),
  }));

/** GPT-NeoX has query, key and value of each head together; llama.cpp has all queries first. */
export const headsTogether: Restore = rearranged(sameShape, (shape, config) => {
  const heads = config.num_attention_heads as number;
  return { rows: 3, columns: heads, stretch: ((shape[0] as number) / heads / 3) * widthOf(shape) };
});

/** Gemma multiplies by one more than the weight; llama.cpp stores what is multiplied by. */
export const lessOne: Restore = {
  shape: sameShape,
  values: (values) => values.map((value) => value - 1),
  convert: (values) => values.map((value) => value + 1),
};

/** A kernel for each channel is [channels, 1, taps]; llama.cpp leaves out the 1. */
export const kernels: Restore = {
  shape: ([channels = 0, ...rest]) =>
    rest.length === 1 ? [channels, 1, ...rest] : [channels, ...rest.slice(1)],
  values: (values) => values,
  convert: (values) => values,
};

/**
 * Qwen3.5 has the value heads of each key head together; llama.cpp has the first of every key head first. The values
 * are the last rows of a weight, or its columns, and a head has one of them or one for each channel.
 */
export function valueHeads(unit: 'head' | 'channel', along: 'rows' | 'columns' = 'rows'): Restore {
  const reordering =
    (isBack: boolean): Rearrange =>
    (values, shape, config) => {
      const { linear } = decoderIn({ config }).layers.find((layer) => layer.linear) ?? {};
      if (!linear) return values;
      const { heads, keyHeads, valueWidth } = linear;
      const others = along === 'rows' ? values.length / (shape[0] as number) : 1;
      const stretch = (unit === 'head' ? 1 : valueWidth) * others;
      const [rows, columns] = isBack ? [heads / keyHeads, keyHeads] : [keyHeads, heads / keyHeads];
      const start = along === 'rows' ? Math.max(values.length - heads * stretch, 0) : 0;
      const reordered = values.slice();
      reordered.set(transposeEach(values.subarray(start), { rows, columns, stretch }), start);
      return reordered;
    };
  const ofInputs = along === 'columns' && ({ ofInputs: true } as const);
  return { shape: sameShape, values: reordering(true), convert: reordering(false), ...ofInputs };
}

const byHead = valueHeads('head');

/** Qwen3.5 has the logarithm of each head's rate of decay; llama.cpp has the negative rate. */
export const decayRates: Restore = {
  shape: sameShape,
  values: (...weight) => byHead.values(...weight).map((rate) => Math.log(-rate)),
  convert: (...weight) => byHead.convert(...weight).map((logarithm) => -Math.exp(logarithm)),
};

/** The models that `murmur train` builds for a table of numbers and categories. */
import { type Random, type SettingsOf, type TableColumn, tableClip } from '@murmuration/base';
import { createGraphBuilder, type GraphBuilder } from './graph-builder.ts';
import { type Attributes, float32Tensor, int, type Model } from './model.ts';
import { addMlp } from './small-networks.ts';
import { tableHeadOf } from './table-heads.ts';

/** The widths of the hidden layers of a `tableNetwork`. */
export const tableHiddenWidths: readonly number[] = [64];

/**
 * The MLP's output counts `mlpShare`, so the linear model is learned first. `plain` is nearly linear: under differential
 * privacy, more weights collect more noise than signal. `piecewise` needs a weight decay that suits the number of rows.
 * The intercept counts `biasGain`: under noise it moves as slowly as any weight, and a rare outcome needs a large one.
 * The linear weights count `weightGain`: decay bounds them, and nearly separable classes need large ones.
 * The piecewise-linear features count `pieceGain`: for a `risk`, decay then resists a bend six times as much.
 */
const architectures = {
  plain: { hidden: tableHiddenWidths, mlpShare: 0.1, weightGain: 1, biasGain: 1, pieceGain: 0 },
  private: { hidden: tableHiddenWidths, mlpShare: 0.1, weightGain: 1, biasGain: 2, pieceGain: 0 },
  piecewise: { hidden: [32, 32], mlpShare: 0.5, weightGain: 1.5, biasGain: 3, pieceGain: 1 },
  risk: { hidden: [32, 32], mlpShare: 1, weightGain: 1.5, biasGain: 3, pieceGain: 0.4 },
} as const;

export type TableArchitecture = keyof typeof architectures;

/** In scales from the center. Quantiles would publish more about the founder's rows, and were no better on average. */
const knots = [-3, -2, -1.4, -1, -0.7, -0.45, -0.2, 0, 0.25, 0.55, 0.9, 1.3, 2, 3, tableClip] as const;
/** What a feature gains from one knot to the next. The more numbers there are, the more weight decay prefers straight lines. */
const riseFor = (numbers: number): number => Math.min(1, 2 / Math.sqrt(numbers));

interface Features {
  readonly input: string;
  readonly width: number;
}

/** A number has its value and a flag for a missing one; a category is one-hot. */
const layoutOf = (columns: readonly TableColumn[]): readonly ('value' | 'flag')[] =>
  columns.flatMap((column) =>
    column.type === 'category' ? column.categories.map(() => 'flag' as const) : ['value', 'flag'],
  );

/** The number of features with the piecewise-linear ones. */
export const piecewiseWidthOf = (columns: readonly TableColumn[]): number =>
  layoutOf(columns).reduce((sum, feature) => sum + (feature === 'value' ? knots.length : 1), 0);

/** Appends each number's piecewise-linear encoding (Gorishniy et al. 2022), which is 0 at its center. */
function withPieces(
  graph: GraphBuilder,
  { input, width }: Features,
  positions: readonly number[],
  gain: number,
): Features {
  if (positions.length === 0) return { input, width };
  const values = graph.node('Gather', [input, graph.int64s(positions)], { axis: int(1) });
  const pieces = knots.slice(1).map((high, index) => {
    const low = knots[index] as number;
    const clipped = graph.node('Clip', [values, graph.float32(low), graph.float32(high)]);
    const centered = graph.node('Sub', [clipped, graph.float32(low < 0 ? high : low)]);
    return graph.node('Mul', [centered, graph.float32((gain * riseFor(positions.length)) / (high - low))]);
  });
  return {
    input: graph.node('Concat', [input, ...pieces], { axis: int(1) }),
    width: width + pieces.length * positions.length,
  };
}

/** RealMLP's scaling layer (Holzmüller et al. 2024). As a matrix it decays, which switches useless features off. */
const scaled = (graph: GraphBuilder, { input, width }: Features): string =>
  graph.node('Mul', [
    input,
    graph.initializer(float32Tensor('scaling.weight', new Float32Array(width).fill(1), [1, width])),
  ]);

/** A linear model plus an MLP (wide and deep: Cheng et al. 2016), from `features`, float32 [batch, width], to the label's head. */
export function tableNetwork(
  schema: SettingsOf<'table'>,
  architecture: TableArchitecture,
  random: Random,
): Model {
  const graph = createGraphBuilder('table');
  const { hidden, mlpShare, weightGain, biasGain, pieceGain } = architectures[architecture];
  const isPlain = pieceGain === 0;
  const layout = layoutOf(schema.columns);
  const read = { input: graph.input('features', 'float32', ['batch', layout.length]), width: layout.length };
  const numbers = [...layout.keys()].filter((at) => layout[at] === 'value');
  const features = isPlain ? read : withPieces(graph, read, numbers, pieceGain);
  const { input, width } = features;
  const { size, addOutput } = tableHeadOf(schema);
  const weights = graph.initializer(
    float32Tensor('wide.weight', new Float32Array(size * width), [size, width]),
  );
  const bias = graph.initializer(float32Tensor('wide.bias', new Float32Array(size)));
  const gains: Attributes = {
    ...(weightGain !== 1 && { alpha: { kind: 'float', value: weightGain } }),
    ...(biasGain !== 1 && { beta: { kind: 'float', value: biasGain } }),
  };
  const wide = graph.node('Gemm', [input, weights, bias], { transB: int(1), ...gains });
  const deep = addMlp(
    graph,
    { input: isPlain ? input : scaled(graph, features), widths: [width, ...hidden, size], output: 'deep' },
    random,
  );
  const share = graph.node('Mul', [deep, graph.float32(mlpShare)]);
  addOutput(graph, (name) => graph.node('Add', [wide, share], {}, name));
  return graph.model();
}

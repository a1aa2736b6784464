/** How a graph holds the matrices of a checkpoint: as they are, or on fewer bits, with adapters beside them. */
import { float, type GraphBuilder, int } from '@murmuration/graph';
import type { Checkpoint, CheckpointAdapter } from '../checkpoint.ts';
import { isPartWeight } from '../part-names.ts';
import type { Weights } from './weights.ts';

/** Sizes of a matrix that is multiplied by, and how it lies. */
export interface MatrixShape {
  readonly from: number;
  readonly to: number;
  /** As [from, to]; else as [to, from]. */
  readonly inputsFirst: boolean;
}

export type NamedMatrix = readonly [weight: string, shape: MatrixShape];

export interface Matrices {
  /** Announces products of one x. They become one node, for which threads meet only once. */
  fuse?(x: string, matrices: readonly NamedMatrix[]): void;
  /** x·W + bias, for x [rows, from], by the names of the weights; `output` names the value. */
  product(x: string, weight: string, shape: MatrixShape, more: { bias?: string; output?: string }): string;
  /** Rows of a table [count, width], for tokens of any shape. */
  rows(table: string, shape: readonly [number, number], tokens: string): string;
}

export interface MatricesInit {
  readonly graph: GraphBuilder;
  readonly weights: Weights;
}

/** Weights are initializers of their own names and shapes. */
export const plainMatrices = ({ graph, weights }: MatricesInit): Matrices => ({
  product(x, weight, { from, to, inputsFirst }, { bias, output }) {
    const taken = weights.take(weight, inputsFirst ? [from, to] : [to, from]);
    const inputs = [x, taken, ...(bias === undefined ? [] : [weights.take(bias, [to])])];
    return graph.node('Gemm', inputs, inputsFirst ? {} : { transB: int(1) }, output);
  },
  rows: (table, shape, tokens) => graph.node('Gather', [weights.take(table, shape), tokens]),
});

/** A part's weights stay float32 and are inputs under their own names, so that another part needs no new graph. */
export function withPartAsInputs(matrices: Matrices, { graph, weights }: MatricesInit): Matrices {
  function take(name: string, shape: readonly number[]): string {
    weights.claim(name, shape);
    return graph.input(name, 'float32', shape);
  }
  const fed = plainMatrices({ graph, weights: { ...weights, take } });
  return {
    rows: matrices.rows,
    fuse(x, named) {
      if (!named.some(([weight]) => isPartWeight(weight))) matrices.fuse?.(x, named);
    },
    product: (x, weight, ...rest) => (isPartWeight(weight) ? fed : matrices).product(x, weight, ...rest),
  };
}

/** What an adapter of a weight is fed by. */
export const adapterInputs = (weight: string): { readonly a: string; readonly b: string } => ({
  a: `adapter.${weight}.a`,
  b: `adapter.${weight}.b`,
});

/**
 * Products with what adapters add to them; the adapters' matrices are inputs, so that newer ones need no new graph.
 * `isBatchInvariant` negates both products: with a factor of 1, onnxruntime rounds a single row differently.
 */
export function withAdapters(
  matrices: Matrices,
  graph: GraphBuilder,
  adapters: Checkpoint['adapters'] = [],
  isBatchInvariant = false,
): Matrices {
  const byWeight = new Map(adapters.map((adapter) => [adapter.weight, adapter]));
  const added = (x: string, { weight, a, b, scale }: CheckpointAdapter, product: string): string => {
    const names = adapterInputs(weight);
    const down = graph.node('Gemm', [x, graph.input(names.a, 'float32', a.shape)], {
      alpha: float(isBatchInvariant ? -scale : scale),
    });
    return graph.node(
      'Gemm',
      [down, graph.input(names.b, 'float32', b.shape), product],
      isBatchInvariant ? { alpha: float(-1) } : {},
    );
  };
  return {
    ...matrices,
    product(x, weight, shape, more) {
      const product = matrices.product(x, weight, shape, more);
      const adapter = byWeight.get(weight);
      return adapter ? added(x, adapter, product) : product;
    },
  };
}

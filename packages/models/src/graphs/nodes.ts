/** Groups of nodes that the graphs of decoders, encoders, image models and speech models have in common. */
import {
  castTo,
  type ElementType,
  float,
  float32Tensor,
  type GraphBuilder,
  int,
  tensorAttribute,
} from '@murmuration/graph';
import type { WeightedGraph } from './activations.ts';

/** One number without dimensions, or a list unless `shape` is given. */
export function constantNode(
  graph: GraphBuilder,
  values: number | readonly number[] | Float32Array,
  shape?: readonly number[],
): string {
  const tensor =
    typeof values === 'number' ? float32Tensor('', [values], []) : float32Tensor('', values, shape);
  return graph.node('Constant', [], { value: tensorAttribute(tensor) });
}

export const cast = (graph: GraphBuilder, x: string, type: ElementType = 'float32'): string =>
  graph.node('Cast', [x], castTo(type));

/** Lists of integers, one after another. */
export const listed = (graph: GraphBuilder, lists: readonly string[]): string =>
  graph.node('Concat', lists, { axis: int(0) });

export const reshaped = (graph: GraphBuilder, x: string, sizes: readonly string[]): string =>
  graph.node('Reshape', [x, listed(graph, sizes)]);

/** Cuts the last dimension into named parts of these sizes. */
export const split = (
  graph: GraphBuilder,
  x: string,
  sizes: readonly number[],
  names: readonly string[],
): readonly string[] => graph.nodes('Split', [x, graph.int64s(sizes)], names, { axis: int(-1) });

export function linear(
  { graph, weights }: WeightedGraph,
  x: string,
  name: string,
  from: number,
  to: number,
): string {
  const inputs = [x, weights.take(`${name}.weight`, [to, from]), weights.take(`${name}.bias`, [to])];
  return graph.node('Gemm', inputs, { transB: int(1) }, name);
}

export function layerNorm(
  { graph, weights }: WeightedGraph,
  x: string,
  name: string,
  { width, epsilon }: { readonly width: number; readonly epsilon: number },
): string {
  const inputs = [x, weights.take(`${name}.weight`, [width]), weights.take(`${name}.bias`, [width])];
  return graph.node('LayerNormalization', inputs, { axis: int(-1), epsilon: float(epsilon) });
}

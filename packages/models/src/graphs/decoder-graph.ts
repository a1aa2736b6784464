/**
 * A decoder as nodes. Activations are kept as [batch·context, width], so that every weight meets them in one Gemm;
 * only attention needs [batch, heads, context, width of a head]. `DecoderGraph` is what all blocks share: the graph so
 * far, the weights, and the operations on them that several blocks use.
 */
import { float, type GraphBuilder, int } from '@murmuration/graph';
import type { WeightedGraph } from './activations.ts';
import type { Decoder } from './decoder.ts';
import type { Matrices } from './matrices.ts';
import { constantNode, listed } from './nodes.ts';
import type { Span, SpanInit } from './span.ts';
import type { Weights } from './weights.ts';

/** What the blocks of a decoder are added to. */
export interface DecoderGraph extends WeightedGraph {
  readonly matrices: Matrices;
  readonly decoder: Decoder;
  readonly span: Span;
  /** [batch·context, …] → [batch, context, ...sizes]. */
  byText(x: string, sizes: readonly number[]): string;
  /** x·weight + bias, where the checkpoint has a bias; `name` is without `.weight`. */
  linear(x: string, name: string, sizes: readonly [number, number]): string;
  /** The same for several weights that read one input. */
  linears(
    x: string,
    from: number,
    outputs: readonly (readonly [name: string, to: number])[],
  ): readonly string[];
  /** x normalized over its last dimension of `size`; x itself without a name. */
  norm(x: string, name: string | undefined, size: number): string;
  /** The RMS norm without weights. */
  bareNorm(x: string, size: number): string;
  /** x times a number; x itself without one. */
  times(x: string, factor: number | undefined): string;
  /** The value that `make` adds to the graph, once for each key. */
  once(key: string, make: () => string): string;
}

interface DecoderGraphInit {
  readonly graph: GraphBuilder;
  readonly weights: Weights;
  readonly matrices: Matrices;
  readonly decoder: Decoder;
  /** Declares the tokens that are read. */
  span(init: SpanInit): Span;
}

/** Starts the graph of a decoder. */
export function createDecoderGraph({
  graph,
  weights,
  matrices,
  decoder,
  ...init
}: DecoderGraphInit): DecoderGraph {
  const known = new Map<string, string>();
  const once = (key: string, make: () => string): string => {
    const value = known.get(key) ?? make();
    known.set(key, value);
    return value;
  };
  const constant = (values: number | readonly number[]): string =>
    once(`constant ${JSON.stringify(values)}`, () => constantNode(graph, values));
  const span = init.span({ graph, once });
  const { architecture, epsilon } = decoder;
  const inputsFirst = architecture.weights.inputsFirst === true;
  const linear: DecoderGraph['linear'] = (x, name, [from, to]) => {
    const bias = weights.has(`${name}.bias`) ? { bias: `${name}.bias` } : {};
    return matrices.product(x, `${name}.weight`, { from, to, inputsFirst }, { ...bias, output: name });
  };
  return {
    graph,
    weights,
    matrices,
    decoder,
    span,
    once,
    constant,
    times: (x, factor) => (factor === undefined ? x : graph.node('Mul', [x, constant(factor)])),
    byText(x, sizes) {
      const shape = once(`shape ${sizes}`, () =>
        listed(graph, [span.batch, span.length, graph.int64s(sizes)]),
      );
      return graph.node('Reshape', [x, shape]);
    },
    linear,
    linears(x, from, outputs) {
      if ('attend' in span.sight && outputs.length > 1)
        matrices.fuse?.(
          x,
          outputs.map(([name, to]) => [`${name}.weight`, { from, to, inputsFirst }]),
        );
      return outputs.map(([name, to]) => linear(x, name, [from, to]));
    },
    bareNorm: (x, size) =>
      graph.node('RMSNormalization', [x, constant(Array<number>(size).fill(1))], {
        axis: int(-1),
        epsilon: float(epsilon),
      }),
    norm(x, name, size) {
      if (name === undefined) return x;
      const { norm } = architecture;
      const stored = weights.take(`${name}.weight`, [size]);
      const gain = norm === 'mean-square-plus-one' ? graph.node('Add', [stored, constant(1)]) : stored;
      const bias = norm === 'mean-and-variance' ? [weights.take(`${name}.bias`, [size])] : [];
      const operator = norm === 'mean-and-variance' ? 'LayerNormalization' : 'RMSNormalization';
      return graph.node(operator, [x, gain, ...bias], { axis: int(-1), epsilon: float(epsilon) });
    },
  };
}

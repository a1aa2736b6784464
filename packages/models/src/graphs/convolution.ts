import { ints } from '@murmuration/graph';
import type { ConvolutionWeights } from './architecture.ts';
import type { DecoderGraph } from './decoder-graph.ts';
import { split } from './nodes.ts';

/**
 * A causal convolution of each channel by itself: [batch·tokens, width] → the same. It is a sum of shifted rows, since
 * in packed sequences the token before is not always the row before.
 */
export function convolved(
  building: DecoderGraph,
  x: string,
  name: string,
  index: number,
  width: number,
): string {
  const { graph, decoder, weights, span } = building;
  const taps = decoder.layers[index]?.taps ?? 1;
  const kernel = graph.node('Reshape', [
    weights.take(`${name}.weight`, [width, 1, taps]),
    graph.int64s([width, taps]),
  ]);
  const byTap = graph.node('Transpose', [kernel], { perm: ints([1, 0]) });
  const back = span.lookBack(index, x, [taps - 1, width]);
  const terms = Array.from({ length: taps }, (_, lag) =>
    graph.node('Mul', [
      lag === 0 ? x : back(lag),
      graph.node('Gather', [byTap, graph.int64(taps - 1 - lag)]),
    ]),
  );
  const bias = weights.has(`${name}.bias`) ? [weights.take(`${name}.bias`, [width])] : [];
  return [...terms, ...bias].reduce((sum, term) => graph.node('Add', [sum, term]));
}

/** LFM2's block in place of attention: a short convolution between two gates. [batch·tokens, width] → the same. */
export function gatedConvolution(building: DecoderGraph, x: string, layer: string, index: number): string {
  const { graph, decoder, linear } = building;
  const { width } = decoder;
  const { input, kernel, output } = decoder.architecture.weights.convolution as ConvolutionWeights;
  const all = linear(x, `${layer}${input}`, [width, 3 * width]);
  const [before = '', after = '', value = ''] = split(
    graph,
    all,
    [width, width, width],
    ['before', 'after', 'value'],
  );
  const mixed = convolved(building, graph.node('Mul', [before, value]), `${layer}${kernel}`, index, width);
  return linear(graph.node('Mul', [after, mixed]), `${layer}${output}`, [width, width]);
}

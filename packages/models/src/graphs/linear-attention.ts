import { float, int } from '@murmuration/graph';
import type { Layer, LinearHeads } from './architecture.ts';
import { convolved } from './convolution.ts';
import type { DecoderGraph } from './decoder-graph.ts';
import { deltaRule } from './delta-rule.ts';
import { split } from './nodes.ts';

/** What `transformers` adds to the squared length of queries and keys. */
const lengthEpsilon = 1e-6;

/** Gated DeltaNet, Qwen3.5's block in place of attention: [batch·tokens, width] → the same. */
export function linearAttention(building: DecoderGraph, x: string, layer: string, index: number): string {
  const { graph, decoder, weights, linear, byText, constant, times } = building;
  const { width, architecture, activation, epsilon } = decoder;
  const { scale, linear: sizes } = decoder.layers[index] as Layer;
  const { heads, keyHeads, keyWidth, valueWidth } = sizes as LinearHeads;
  const name = `${layer}${architecture.weights.linearAttention}`;
  const [keys, values] = [keyHeads * keyWidth, heads * valueWidth];
  const projected = (part: string, size: number): string =>
    linear(x, `${name}in_proj_${part}`, [width, size]);
  const mixed = convolved(
    building,
    projected('qkv', 2 * keys + values),
    `${name}conv1d`,
    index,
    2 * keys + values,
  );
  const all = activation(building, mixed, layer);
  const [query = '', key = '', value = ''] = split(
    graph,
    all,
    [keys, keys, values],
    ['query', 'key', 'value'],
  );
  /** Of length 1, and once for each head of values. */
  const directions = (flat: string): string => {
    const own = byText(flat, [keyHeads, 1, keyWidth]);
    const squares = graph.node('ReduceSum', [graph.node('Mul', [own, own]), graph.int64s([-1])]);
    const unit = graph.node('Div', [
      own,
      graph.node('Sqrt', [graph.node('Add', [squares, constant(lengthEpsilon)])]),
    ]);
    const copies = Array.from({ length: heads / keyHeads }, () => unit);
    return copies.length === 1 ? unit : graph.node('Concat', copies, { axis: int(3) });
  };
  const step = graph.node('Softplus', [
    graph.node('Add', [projected('a', heads), weights.take(`${name}dt_bias`, [heads])]),
  ]);
  const rate = graph.node('Neg', [graph.node('Exp', [weights.take(`${name}A_log`, [heads])])]);
  const read = deltaRule(building, index, {
    query: times(directions(query), scale),
    key: directions(key),
    value,
    strength: graph.node('Sigmoid', [projected('b', heads)]),
    logDecay: graph.node('Mul', [step, rate]),
  });
  const gain = weights.take(`${name}norm.weight`, [valueWidth]);
  const normed = graph.node('RMSNormalization', [read, gain], { axis: int(-1), epsilon: float(epsilon) });
  const gate = projected('z', values);
  const opened = graph.node('Mul', [gate, graph.node('Sigmoid', [gate])]);
  const passed = graph.node('Mul', [graph.node('Reshape', [normed, graph.int64s([-1, values])]), opened]);
  return linear(passed, `${name}out_proj`, [values, width]);
}

import { int, ints } from '@murmuration/graph';
import type { AttentionWeights, Layer } from './architecture.ts';
import type { DecoderGraph } from './decoder-graph.ts';
import { cast, split } from './nodes.ts';
import { rotated } from './rotation.ts';
import type { Sight, WholeAttention } from './span.ts';

/**
 * Queries, keys and values, each [batch, context, heads, width of a head], and then gates if there are any. Queries alone
 * in a layer that reuses keys and values. `isFlat` joins the last two dimensions.
 */
function inputsOf(
  building: DecoderGraph,
  x: string,
  layer: string,
  { inputs, norms, gated, normsValues }: AttentionWeights,
  { keysFrom, keysAreValues }: Layer,
  isFlat: boolean,
): readonly string[] {
  const { graph, decoder, linear, norm, byText } = building;
  const { width, heads, keyHeads, headWidth } = decoder;
  const counts = [heads, keyHeads, keyHeads];
  const sizes = counts.map((count) => count * headWidth);
  const total = sizes.reduce((sum, size) => sum + size, 0);
  const shaped = (byHead: string): string => (isFlat ? byText(byHead, [-1]) : byHead);
  if ('joined' in inputs && inputs.order === 'by-head') {
    const joined = byText(linear(x, `${layer}${inputs.joined}`, [width, total]), [heads, 3 * headWidth]);
    return split(graph, joined, [headWidth, headWidth, headWidth], ['query', 'key', 'value']).map(shaped);
  }
  const matrices = keysFrom !== undefined ? 1 : keysAreValues ? 2 : 3;
  const projected =
    'joined' in inputs
      ? split(graph, linear(x, `${layer}${inputs.joined}`, [width, total]), sizes, ['query', 'key', 'value'])
      : building.linears(
          x,
          width,
          [inputs.query, inputs.key, inputs.value]
            .slice(0, matrices)
            .map((name, index) => [
              `${layer}${name}`,
              (gated && index === 0 ? 2 : 1) * (sizes[index] as number),
            ]),
        );
  const flat = matrices === 2 ? [...projected, ...projected.slice(1)] : projected;
  const [query = '', ...gates] = gated
    ? split(
        graph,
        byText(flat[0] as string, [heads, 2 * headWidth]),
        [headWidth, headWidth],
        ['query', 'gate'],
      )
    : flat.slice(0, 1);
  const normed = flat.with(0, query).map((value, index) => {
    const [count, size] = [counts[index] as number, sizes[index] as number];
    if (normsValues && index === 2)
      return shaped(building.bareNorm(byText(value, [count, headWidth]), headWidth));
    const name = norms && [norms.query, norms.key][index];
    const own = name === undefined ? undefined : `${layer}${name}`;
    if (own === undefined || norms?.over === 'heads')
      return byText(norm(value, own, size), isFlat ? [size] : [count, headWidth]);
    return shaped(norm(byText(value, [count, headWidth]), own, headWidth));
  });
  return [...normed, ...gates];
}

/** Values that go to ±`limit` smoothly and never beyond. */
export function capped({ graph, constant }: DecoderGraph, x: string, limit: number): string {
  const share = graph.node('Tanh', [graph.node('Div', [x, constant(limit)])]);
  return graph.node('Mul', [share, constant(limit)]);
}

/** Queries, keys and values [batch, heads, tokens, width of a head], turned by their positions. */
interface Turned {
  readonly query: string;
  readonly key: string;
  readonly value: string;
}

const transposed = ({ graph }: DecoderGraph, x: string, perm: readonly number[]): string =>
  graph.node('Transpose', [x], { perm: ints(perm) });

/**
 * As the nodes in which training finds attention with a mask; gives [batch·tokens, heads·width]. Where a head of keys
 * serves several of queries, these are one more dimension: [batch, heads of keys, heads of each, tokens, width].
 */
function attendThrough(
  sight: Sight,
  building: DecoderGraph,
  turned: Turned,
  name: string,
  index: number,
): string {
  const { graph, decoder, constant } = building;
  const { heads, keyHeads, headWidth, scoreMax } = decoder;
  const { scale, window } = decoder.layers[index] as Layer;
  const isGrouped = keyHeads < heads;
  const shared = (each: string): string =>
    isGrouped ? graph.node('Unsqueeze', [each, graph.int64s([2])]) : each;
  const query = isGrouped
    ? graph.node('Reshape', [turned.query, graph.int64s([0, keyHeads, heads / keyHeads, -1, headWidth])])
    : turned.query;
  const [allKeys, values] = sight.withEarlier(index, turned.key, turned.value);
  const keys = transposed(building, shared(allKeys), isGrouped ? [0, 1, 2, 4, 3] : [0, 1, 3, 2]);
  const product = graph.node('MatMul', [query, keys], {}, `${name}scores`);
  const scaled = graph.node('Mul', [product, constant(scale)]);
  const scores = scoreMax === undefined ? scaled : capped(building, scaled, scoreMax);
  const masked = graph.node('Add', [scores, sight.mask(window)]);
  const mixed = graph.node('MatMul', [graph.node('Softmax', [masked], { axis: int(-1) }), shared(values)]);
  const together = transposed(building, mixed, isGrouped ? [0, 3, 1, 2, 4] : [0, 2, 1, 3]);
  return graph.node('Reshape', [together, graph.int64s([-1, heads * headWidth])]);
}

/** As one node; gives the same. Heads are filled up with zeros to the width that the node takes. */
function attendWhole(
  { attend, widthFor }: WholeAttention,
  building: DecoderGraph,
  turned: Turned,
  layer: number,
  isFlat: boolean,
): string {
  const { graph, decoder } = building;
  const { heads, keyHeads, headWidth } = decoder;
  const taken = widthFor(headWidth);
  const { scale, window } = decoder.layers[layer] as Layer;
  const isFilled = taken > headWidth;
  const filled = (each: string): string =>
    isFilled ? graph.node('Pad', [each, graph.int64s([0, 0, 0, 0, 0, 0, 0, taken - headWidth])]) : each;
  const flat = (each: string): string =>
    isFlat
      ? each
      : graph.node('Reshape', [transposed(building, filled(each), [0, 2, 1, 3]), graph.int64s([0, 0, -1])]);
  const { query, key, value } = turned;
  const mixed = attend({
    query: flat(query),
    key: flat(key),
    value: flat(value),
    layer,
    keyHeads,
    headWidth: taken,
    scale,
    window,
  });
  const trimmed = (): string => {
    const byHead = graph.node('Reshape', [mixed, graph.int64s([-1, heads, taken])]);
    return graph.node('Slice', [byHead, graph.int64s([0]), graph.int64s([headWidth]), graph.int64s([-1])]);
  };
  const own = isFilled ? trimmed() : mixed;
  return graph.node('Reshape', [own, graph.int64s([-1, heads * headWidth])]);
}

/** Queries [batch, heads, tokens, width of a head], larger at later positions where the decoder has that. */
function grown({ graph, decoder, span, once, constant }: DecoderGraph, query: string): string {
  if (!decoder.queryGrowth) return query;
  const { beta, period } = decoder.queryGrowth;
  const factors = once('query growth', () => {
    const periods = graph.node('Div', [span.places(), graph.int64(period)]);
    const count = graph.node('Add', [cast(graph, periods), constant(1)]);
    const growth = graph.node('Mul', [graph.node('Log', [count]), constant(beta)]);
    const sizes = [graph.int64s([-1, 1]), span.length, graph.int64s([1])];
    const shape = graph.node('Concat', sizes, { axis: int(0) });
    return graph.node('Reshape', [graph.node('Add', [growth, constant(1)]), shape]);
  });
  return graph.node('Mul', [query, factors]);
}

/** Whether no node needs the heads apart. Splitting and joining them is a third of the nodes that generate a token. */
const staysFlat = (
  { span: { sight }, decoder: { headWidth, queryGrowth } }: DecoderGraph,
  { rotary }: Layer,
): boolean =>
  'attend' in sight &&
  sight.widthFor(headWidth) === headWidth &&
  !queryGrowth &&
  (!rotary || 2 * rotary.frequencies.length === headWidth);

/** Causal attention of one layer: [batch·tokens, width] → the same. */
export function attention(building: DecoderGraph, x: string, name: string, index: number): string {
  const { graph, decoder, linear, once } = building;
  const { sight } = building.span;
  const { width, heads, headWidth, architecture } = decoder;
  const layer = decoder.layers[index] as Layer;
  const { rotary, keysFrom = index } = layer;
  const names = architecture.weights.attention;
  const turn = (each: string): string => (rotary ? rotated(building, each, rotary) : each);
  const isFlat = staysFlat(building, layer);
  const inputs = inputsOf(building, x, name, names, layer, isFlat);
  const [query = '', key = '', value = ''] = inputs
    .slice(0, 3)
    .map((each) => (isFlat ? each : transposed(building, each, [0, 2, 1, 3])));
  const turned = {
    key: once(`keys of ${keysFrom}`, () => turn(key)),
    query: grown(building, turn(query)),
    value: once(`values of ${keysFrom}`, () => value),
  };
  const mixed =
    'attend' in sight
      ? attendWhole(sight, building, turned, index, isFlat)
      : attendThrough(sight, building, turned, name, index);
  const gate = inputs[3] && graph.node('Reshape', [inputs[3], graph.int64s([-1, heads * headWidth])]);
  const passed = gate ? graph.node('Mul', [mixed, graph.node('Sigmoid', [gate])]) : mixed;
  return linear(passed, `${name}${names.output}`, [heads * headWidth, width]);
}

/**
 * Texts that go on, where the caller keeps keys and values in buffers with room for more: onnxruntime writes new ones
 * behind the old, when `past` and `present` lie in the same place, and nothing is copied. For our own use; programs of
 * others know `continuedTexts`.
 */
import { float, int, microsoft } from '@murmuration/graph';
import type { Decoder } from './decoder.ts';
import { cast, listed } from './nodes.ts';
import { type RecurrentState, type Span, type SpanInit, sizeOf } from './span.ts';

/** The node takes heads of a multiple of so many channels. */
const widthUnit = 8;

/**
 * Inputs `tokens` and `positions` (int64 [texts, tokens]), `last` (int32 [texts], the position of each text's last
 * token), `total` (int32, the longest text's length), and for each layer `past.N.key` and `.value` [texts, heads, room,
 * width], which come out as `present.N.key` and `.value`. Other layers have `past.N.conv` and `.state`, whose sizes are fixed.
 */
export function keptTexts({ graph, once }: SpanInit, { heads, scoreMax }: Decoder): Span {
  const tokens = graph.input('tokens', 'int64', ['texts', 'length']);
  const positions = graph.input('positions', 'int64', ['texts', 'length']);
  const last = graph.input('last', 'int32', ['texts']);
  const total = graph.input('total', 'int32', []);
  const batch = sizeOf(graph, tokens, 0, 'batch');
  const length = sizeOf(graph, tokens, 1, 'length');
  const placed = (): string => {
    const count = graph.node('Squeeze', [graph.node('Mul', [batch, length]), graph.int64s([0])]);
    const all = graph.node('Range', [graph.int64(0), count, graph.int64(1)]);
    return graph.node('Reshape', [all, listed(graph, [batch, length])], {}, 'placed');
  };
  function stateOf(name: string, sizes: readonly number[]): RecurrentState {
    const past = graph.input(`past.${name}`, 'float32', ['texts', ...sizes]);
    const goesOn = once('goes on', () => {
      const first = graph.node('Gather', [positions, graph.int64(0)], { axis: int(1) });
      const flags = cast(graph, graph.node('Greater', [first, graph.int64(0)]));
      return graph.node('Reshape', [flags, graph.int64s([-1, 1, 1, 1])]);
    });
    return {
      // A copy, since the new state is written where the old one lies.
      first: graph.node('Mul', [past, goesOn]),
      keep: (state) =>
        graph.output(graph.node('Identity', [state], {}, `present.${name}`), 'float32', ['texts', ...sizes]),
    };
  }
  return {
    tokens,
    batch,
    length,
    total: once('total', () => cast(graph, graph.node('Reshape', [total, graph.int64s([1])]), 'int64')),
    places: () => graph.node('Reshape', [positions, graph.int64s([-1])]),
    placed: placed(),
    positionsIn: (table) => graph.node('Gather', [table, positions]),
    lookBack(layer, x, [lagMax, width]) {
      const rows = Math.max(lagMax, 1);
      const { first, keep } = stateOf(`${layer}.conv`, [1, rows, width]);
      const shape = listed(graph, [batch, graph.int64s([1, -1, width])]);
      const all = graph.node('Concat', [first, graph.node('Reshape', [x, shape])], { axis: int(2) });
      const part = (from: string, to: string): string =>
        graph.node('Slice', [all, from, to, graph.int64s([2])]);
      keep(part(length, graph.node('Add', [length, graph.int64s([rows])])));
      return (lag) =>
        graph.node('Reshape', [
          part(graph.int64s([rows - lag]), graph.int64s([-lag])),
          graph.int64s([-1, width]),
        ]);
    },
    stateOf: (layer, sizes) => stateOf(`${layer}.state`, sizes),
    sight: {
      widthFor: (headWidth) => widthUnit * Math.ceil(headWidth / widthUnit),
      attend({ query, key, value, layer, keyHeads, headWidth, scale, window }) {
        const memory = ['texts', keyHeads, 'room', headWidth];
        const past = ['key', 'value'].map((kind) => graph.input(`past.${layer}.${kind}`, 'float32', memory));
        const present = ['key', 'value'].map((kind) => `present.${layer}.${kind}`);
        const [mixed = '', ...kept] = graph.nodes(
          'GroupQueryAttention',
          [query, key, value, ...past, last, total],
          ['mixed', ...present],
          {
            num_heads: int(heads),
            kv_num_heads: int(keyHeads),
            scale: float(scale),
            ...(scoreMax !== undefined && { softcap: float(scoreMax) }),
            ...(window !== undefined && { local_window_size: int(window) }),
          },
          microsoft,
        );
        for (const name of kept) graph.output(name, 'float32', memory);
        return mixed;
      },
    },
  };
}

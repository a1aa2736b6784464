/**
 * Texts that go on, where the caller keeps keys and values in buffers with room for more: onnxruntime writes new ones
 * behind the old, when `past` and `present` lie in the same place, and nothing is copied. For our own use; programs of
 * others know `continuedTexts`.
 */
import { float, int, microsoft } from '@murmuration/onnx';
import type { Decoder } from './decoder.ts';
import { type Span, type SpanInit, sizeOf, zeroBefore } from './span.ts';

/** The code of int64 in ONNX files. */
const int64Code = 7;

/** The node takes heads of a multiple of so many channels. */
const widthUnit = 8;

/**
 * Inputs `tokens` and `positions` (int64 [texts, tokens]), `last` (int32 [texts], the position of each text's last
 * token), `total` (int32, the longest text's length), and for each layer `past.N.key` and `.value` [texts, heads, room,
 * width], which come out as `present.N.key` and `.value`. A convolution has `past.N.conv` with one head instead.
 */
export function keptTexts(
  { graph, once }: SpanInit,
  { heads, keyHeads, scoreMax, ...decoder }: Decoder,
): Span {
  const headWidth = widthUnit * Math.ceil(decoder.headWidth / widthUnit);
  const tokens = graph.input('tokens', 'int64', ['texts', 'length']);
  const positions = graph.input('positions', 'int64', ['texts', 'length']);
  const last = graph.input('last', 'int32', ['texts']);
  const total = graph.input('total', 'int32', []);
  const batch = sizeOf(graph, tokens, 0, 'batch');
  const length = sizeOf(graph, tokens, 1, 'length');
  const memory = ['texts', keyHeads, 'room', headWidth];
  const placed = (): string => {
    const count = graph.node('Squeeze', [graph.node('Mul', [batch, length]), graph.int64s([0])]);
    const all = graph.node('Range', [graph.int64(0), count, graph.int64(1)]);
    return graph.node(
      'Reshape',
      [all, graph.node('Concat', [batch, length], { axis: int(0) })],
      {},
      'placed',
    );
  };
  /** Indices [texts, tokens, 3] into a buffer with one head, of the tokens `lag` places earlier. */
  const placesBefore = (lag: number): string =>
    once(`places before ${lag}`, () => {
      const texts = graph.node('Div', [placed(), length]);
      const places = graph.node('Max', [graph.node('Sub', [positions, graph.int64(lag)]), graph.int64(0)]);
      const indices = [texts, graph.node('Mul', [texts, graph.int64(0)]), places];
      return graph.node(
        'Concat',
        indices.map((each) => graph.node('Unsqueeze', [each, graph.int64s([2])])),
        { axis: int(2) },
      );
    });
  return {
    tokens,
    batch,
    length,
    total: once('total', () =>
      graph.node('Cast', [graph.node('Reshape', [total, graph.int64s([1])])], { to: int(int64Code) }),
    ),
    places: () => graph.node('Reshape', [positions, graph.int64s([-1])]),
    placed: placed(),
    positionsIn: (table) => graph.node('Gather', [table, positions]),
    lookBack(layer, x, width) {
      const shape = ['texts', 1, 'room', width];
      const added = graph.node('Reshape', [
        x,
        graph.node('Concat', [batch, length, graph.int64s([width])], { axis: int(0) }),
      ]);
      const past = graph.input(`past.${layer}.conv`, 'float32', shape);
      const all = graph.node('ScatterND', [past, placesBefore(0), added], {}, `present.${layer}.conv`);
      graph.output(all, 'float32', shape);
      return (lag) => {
        const rows = graph.node('Reshape', [
          graph.node('GatherND', [all, placesBefore(lag)]),
          graph.int64s([-1, width]),
        ]);
        return zeroBefore({ graph, once }, rows, positions, lag);
      };
    },
    sight: {
      headWidth,
      attend({ query, key, value, layer, scale, window }) {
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

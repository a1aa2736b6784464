import { int } from '@murmuration/graph';
import { CheckpointError } from '../errors.ts';
import type { Decoder } from './decoder.ts';
import { listed } from './nodes.ts';
import { hidden, type Span, type SpanInit, sizeOf } from './span.ts';

function refuseState(): never {
  throw new CheckpointError(
    'Cannot export to ONNX: this model has convolution layers, and the exported graph caches only keys and values. Export a folder instead.',
    { code: 'unfit' },
  );
}

/**
 * Texts that go on, with the inputs and outputs that programs around `transformers` know: `input_ids` [batch, tokens],
 * `attention_mask` [batch, total], 0 for what fills up shorter texts, `position_ids` [batch, tokens], and for each
 * layer `past_key_values.N.key` and `.value`, which come out longer as `present.N.key` and `.value`.
 */
export function continuedTexts(
  { graph, once }: SpanInit,
  { heads, keyHeads, headWidth, layers }: Decoder,
): Span {
  if (layers.some(({ sizes }) => sizes))
    throw new CheckpointError(
      "Cannot export to ONNX: this model's layers each have their own head size, and the exported KV cache has one for all. Export a folder instead.",
      { code: 'unfit' },
    );
  const tokens = graph.input('input_ids', 'int64', ['batch_size', 'sequence_length']);
  const seen = graph.input('attention_mask', 'int64', ['batch_size', 'total_sequence_length']);
  const positions = graph.input('position_ids', 'int64', ['batch_size', 'sequence_length']);
  const batch = sizeOf(graph, tokens, 0, 'batch');
  const length = sizeOf(graph, tokens, 1, 'length');
  const total = sizeOf(graph, seen, 1, 'total');
  const count = (size: string): string => graph.node('Squeeze', [size, graph.int64s([0])]);
  const range = (from: string, to: string): string => graph.node('Range', [from, to, graph.int64(1)]);
  const placed = (): string => {
    const all = range(graph.int64(0), count(graph.node('Mul', [batch, length])));
    const shape = listed(graph, [batch, length]);
    return graph.node('Reshape', [all, shape], {}, 'placed');
  };
  /** How far back each column of scores lies from each row, [tokens, total]. */
  const distances = (): string => {
    const before = count(graph.node('Sub', [total, length]));
    const rows = graph.node('Unsqueeze', [range(before, count(total)), graph.int64s([1])]);
    return graph.node('Sub', [rows, range(graph.int64(0), count(total))], {}, 'distances');
  };
  /** [batch, 1, …, total]: true for what fills up. */
  const filling = (): string => {
    const empty = graph.node('Equal', [seen, graph.int64(0)]);
    return graph.node(
      'Unsqueeze',
      [empty, graph.int64s(keyHeads === heads ? [1, 2] : [1, 2, 3])],
      {},
      'filling',
    );
  };
  return {
    tokens,
    batch,
    length,
    total,
    places: () => graph.node('Reshape', [positions, graph.int64s([-1])]),
    placed: placed(),
    positionsIn: (table) => graph.node('Gather', [table, positions]),
    lookBack: refuseState,
    stateOf: refuseState,
    sight: {
      mask: (window) =>
        once(`mask ${window}`, () => {
          const distance = once('distances', distances);
          const later = graph.node('Less', [distance, graph.int64(0)]);
          const tooFar = (limit: number): string =>
            graph.node('GreaterOrEqual', [distance, graph.int64(limit)]);
          const outside = window === undefined ? later : graph.node('Or', [later, tooFar(window)]);
          const shut = graph.node('Or', [outside, once('filling', filling)]);
          return graph.node('Where', [shut, graph.float32(hidden), graph.float32(0)], {}, 'mask');
        }),
      withEarlier(layer, key, value) {
        const joined = Object.entries({ key, value }).map(([kind, added]) => {
          const earlier = graph.input(`past_key_values.${layer}.${kind}`, 'float32', [
            'batch_size',
            keyHeads,
            'past_sequence_length',
            headWidth,
          ]);
          const name = `present.${layer}.${kind}`;
          const all = graph.node('Concat', [earlier, added], { axis: int(2) }, name);
          graph.output(all, 'float32', ['batch_size', keyHeads, 'total_sequence_length', headWidth]);
          return all;
        });
        return [joined[0] as string, joined[1] as string];
      },
    },
  };
}

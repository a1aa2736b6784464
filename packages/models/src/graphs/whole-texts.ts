import { float32Tensor, int, tensorAttribute } from '@murmuration/graph';
import { listed } from './nodes.ts';
import { hidden, type Span, type SpanInit, sizeOf } from './span.ts';

/** Whole texts of one length: input `tokens`. */
export function wholeTexts({ graph, once }: SpanInit): Span {
  const tokens = graph.input('tokens', 'int64', ['batch', 'context']);
  const batch = sizeOf(graph, tokens, 0, 'batch');
  const length = sizeOf(graph, tokens, 1, 'length');
  const all = (): string => {
    const square = listed(graph, [length, length]);
    return graph.node('ConstantOfShape', [square], {
      value: tensorAttribute(float32Tensor('', [hidden])),
    });
  };
  const part = (offset: number, upper: number): string =>
    graph.node('Trilu', [once('hidden', all), graph.int64(offset)], { upper: int(upper) });
  const later = (): string => once('later', () => part(1, 1));
  return {
    tokens,
    batch,
    length,
    total: length,
    places: () => {
      const count = graph.node('Squeeze', [length, graph.int64s([0])]);
      return graph.node('Range', [graph.int64(0), count, graph.int64(1)]);
    },
    placed: graph.int64s([0]),
    positionsIn: (table) => graph.node('Slice', [table, graph.int64s([0]), length, graph.int64s([0])]),
    lookBack:
      (_, x, [, width]) =>
      (lag) => {
        const shape = listed(graph, [batch, length, graph.int64s([width])]);
        const moved = graph.node('Pad', [
          graph.node('Reshape', [x, shape]),
          graph.int64s([0, lag, 0, 0, 0, 0]),
        ]);
        const cut = graph.node('Slice', [moved, graph.int64s([0]), graph.int64s([-lag]), graph.int64s([1])]);
        return graph.node('Reshape', [cut, graph.int64s([-1, width])]);
      },
    stateOf: (_, sizes) => ({
      first: graph.node('ConstantOfShape', [listed(graph, [batch, graph.int64s(sizes)])], {
        value: tensorAttribute(float32Tensor('', [0])),
      }),
      keep: () => undefined,
    }),
    sight: {
      /** [length, length]. */
      mask: (window) =>
        window === undefined
          ? later()
          : once(`window ${window}`, () => graph.node('Add', [later(), part(-window, 0)], {}, 'window')),
      withEarlier: (_, key, value) => [key, value],
    },
  };
}

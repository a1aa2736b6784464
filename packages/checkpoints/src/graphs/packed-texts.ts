import { int } from '@murmuration/onnx';
import { hidden, type Span, type SpanInit, sizeOf } from './span.ts';

/**
 * Sequences packed into one row, without padding: `tokens` [1, tokens], `positions` [tokens], `visible` [tokens, tokens],
 * true where the row's token attends to the column's, and `predicting` [predictions], the tokens whose logits are wanted.
 * Rotary embeddings that depend on the length take at least `context` for it, as in padded rows.
 */
export function packedTexts({ graph, once }: SpanInit, context: number): Span {
  const tokens = graph.input('tokens', 'int64', [1, 'tokens']);
  const positions = graph.input('positions', 'int64', ['tokens']);
  const visible = graph.input('visible', 'bool', ['tokens', 'tokens']);
  const inWindow = (window: number): string => {
    const distances = graph.node('Sub', [graph.node('Unsqueeze', [positions, graph.int64s([1])]), positions]);
    return graph.node('And', [visible, graph.node('Less', [distances, graph.int64(window)])]);
  };
  const longest = graph.node('Add', [graph.node('ReduceMax', [positions]), graph.int64(1)]);
  return {
    tokens,
    batch: graph.int64s([1]),
    length: sizeOf(graph, tokens, 1, 'length'),
    total: graph.node('Max', [graph.int64s([context]), longest]),
    places: () => positions,
    placed: graph.int64s([0]),
    positionsIn: (table) => graph.node('Gather', [table, positions], { axis: int(0) }),
    predicting: graph.input('predicting', 'int64', ['predictions']),
    sight: {
      mask: (window) =>
        once(`mask ${window}`, () => {
          const seen = window === undefined ? visible : inWindow(window);
          return graph.node('Where', [seen, graph.float32(0), graph.float32(hidden)], {}, 'mask');
        }),
      withEarlier: (_, key, value) => [key, value],
    },
  };
}

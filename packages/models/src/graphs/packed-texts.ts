import { float32Tensor, int, tensorAttribute } from '@murmuration/graph';
import type { Decoder } from './decoder.ts';
import { cast } from './nodes.ts';
import { hidden, type Span, type SpanInit, sizeOf } from './span.ts';

/**
 * Sequences packed into one row, without padding: `tokens` [1, tokens], `positions` [tokens], `visible` [tokens, tokens],
 * true where the row's token attends to the column's, and `predicting` [predictions], the tokens whose logits are wanted.
 * Rotary embeddings that depend on the length take at least `context` for it, as in padded rows. A recurrent
 * state does not branch: a decoder that has one takes a single sequence.
 */
export function packedTexts({ graph, once }: SpanInit, context: number): Span {
  const tokens = graph.input('tokens', 'int64', [1, 'tokens']);
  const positions = graph.input('positions', 'int64', ['tokens']);
  const visible = graph.input('visible', 'bool', ['tokens', 'tokens']);
  const seenAt = (comparison: 'Less' | 'Equal', distance: number): string => {
    const distances = graph.node('Sub', [graph.node('Unsqueeze', [positions, graph.int64s([1])]), positions]);
    return graph.node('And', [visible, graph.node(comparison, [distances, graph.int64(distance)])]);
  };
  /** The row of the token `lag` places earlier: sequences share the rows of a common beginning. */
  const rowBefore = (lag: number): string =>
    once(`row before ${lag}`, () => {
      const marked = cast(graph, seenAt('Equal', lag));
      return graph.node('ArgMax', [marked], { axis: int(1), keepdims: int(0) });
    });
  /** [tokens, 1]: 1 where there is such a token, else 0. */
  const hasBefore = (lag: number): string =>
    once(`has before ${lag}`, () => {
      const column = graph.node('Unsqueeze', [positions, graph.int64s([1])]);
      return cast(graph, graph.node('GreaterOrEqual', [column, graph.int64(lag)]));
    });
  const longest = graph.node('Add', [graph.node('ReduceMax', [positions]), graph.int64(1)]);
  return {
    tokens,
    batch: graph.int64s([1]),
    length: sizeOf(graph, tokens, 1, 'length'),
    total: graph.node('Max', [graph.int64s([context]), longest]),
    places: () => positions,
    placed: graph.int64s([0]),
    positionsIn: (table) => graph.node('Gather', [table, positions], { axis: int(0) }),
    lookBack: (_, x) => (lag) =>
      graph.node('Mul', [graph.node('Gather', [x, rowBefore(lag)]), hasBefore(lag)]),
    stateOf: (_, sizes) => ({
      first: graph.node('ConstantOfShape', [graph.int64s([1, ...sizes])], {
        value: tensorAttribute(float32Tensor('', [0])),
      }),
      keep: () => undefined,
    }),
    predicting: graph.input('predicting', 'int64', ['predictions']),
    sight: {
      mask: (window) =>
        once(`mask ${window}`, () => {
          const seen = window === undefined ? visible : seenAt('Less', window);
          return graph.node('Where', [seen, graph.float32(0), graph.float32(hidden)], {}, 'mask');
        }),
      withEarlier: (_, key, value) => [key, value],
    },
  };
}

/**
 * One sequence after a prefix, which may be empty, for a decoder whose layers all attend. It reads `prefix_positions` [prefix] in
 * place of `visible`, and `prefix.N.key` and `.value` of each layer. The sequence's own have these names with `:next` appended.
 */
export function prefixedText(init: SpanInit, context: number, decoder: Decoder): Span {
  const { graph, once } = init;
  const span = packedTexts(init, context);
  const before = graph.input('prefix_positions', 'int64', ['prefix']);
  const rows = graph.node('Unsqueeze', [span.places(), graph.int64s([1])]);
  const distances = graph.node('Sub', [
    rows,
    graph.node('Concat', [before, span.places()], { axis: int(0) }),
  ]);
  function maskOf(window: number | undefined): string {
    const earlier = graph.node('GreaterOrEqual', [distances, graph.int64(0)]);
    const near = window !== undefined && graph.node('Less', [distances, graph.int64(window)]);
    const seen = near ? graph.node('And', [earlier, near]) : earlier;
    return graph.node('Where', [seen, graph.float32(0), graph.float32(hidden)], {}, 'mask');
  }
  function joined(layer: number, kind: string, own: string): string {
    const { keyHeads, headWidth } = { ...decoder, ...decoder.layers[layer]?.sizes };
    const name = graph.input(`prefix.${layer}.${kind}`, 'float32', [1, keyHeads, 'prefix', headWidth]);
    return graph.node('Concat', [name, graph.node('Identity', [own], {}, `${name}:next`)], { axis: int(2) });
  }
  return {
    ...span,
    sight: {
      mask: (window) => once(`mask ${window}`, () => maskOf(window)),
      withEarlier: (layer, key, value) => [joined(layer, 'key', key), joined(layer, 'value', value)],
    },
  };
}

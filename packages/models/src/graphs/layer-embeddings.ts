/** Per-layer embeddings (Gemma 4): each token has a small vector for each layer, which that layer adds through a gate. */
import type { DecoderGraph } from './decoder-graph.ts';
import { split } from './nodes.ts';

/** One value [batch·tokens, size] for each layer, from a table of their own and from the tokens' usual vectors. */
export function layerEmbeddings(
  building: DecoderGraph,
  embedded: string,
  root: string,
  vocabulary: number,
): readonly string[] {
  const { graph, decoder, weights, matrices, span, linear, norm, times } = building;
  const { width, layers, layerEmbeddingWidth: size } = decoder;
  if (size === undefined) return [];
  const total = layers.length * size;
  const rowsOf = (x: string, length: number): string =>
    graph.node('Reshape', [x, graph.int64s([-1, length])]);
  const table = `${root}embed_tokens_per_layer.weight`;
  const count = Math.max(weights.shapeOf(table)[0] ?? 0, vocabulary);
  const own = times(rowsOf(matrices.rows(table, [count, total], span.tokens), size), Math.sqrt(size));
  const projected = times(
    linear(embedded, `${root}per_layer_model_projection`, [width, total]),
    width ** -0.5,
  );
  const normed = norm(rowsOf(projected, size), `${root}per_layer_projection_norm`, size);
  const all = rowsOf(times(graph.node('Add', [normed, own]), Math.SQRT1_2), total);
  const names = layers.map((_, layer) => `layer_embedding.${layer}`);
  return split(graph, all, Array(layers.length).fill(size), names);
}

/** The stream x [batch·tokens, width] with one layer's embedding added. */
export function withLayerEmbedding(
  building: DecoderGraph,
  x: string,
  embedding: string,
  layer: string,
): string {
  const { graph, decoder, linear, norm } = building;
  const { width, layerEmbeddingWidth: size = 0 } = decoder;
  const gate = decoder.activation(building, linear(x, `${layer}per_layer_input_gate`, [width, size]), layer);
  const added = linear(graph.node('Mul', [gate, embedding]), `${layer}per_layer_projection`, [size, width]);
  return graph.node('Add', [x, norm(added, `${layer}post_per_layer_input_norm`, width)]);
}

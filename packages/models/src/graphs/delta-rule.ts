/**
 * The gated delta rule, as `torch_chunk_gated_delta_rule` of `transformers` computes it. Each head has a matrix S, which
 * every token decays and then corrects: S ← e^g·S, S ← S + β·kᵀ(v − k·S), output q·S. Within a chunk of tokens that is a
 * few matrix products, so only the chunks follow each other, and training stores one S for each chunk.
 */
import { graphAttribute, int, ints } from '@murmuration/graph';
import type { Layer, LinearHeads } from './architecture.ts';
import type { DecoderGraph } from './decoder-graph.ts';
import { cast } from './nodes.ts';

/** Sizes of the blocks that `inverted` joins in pairs; a chunk has twice the last, as in `transformers`. */
const blockSizes = [1, 2, 4, 8, 16, 32] as const;
const chunkTokensMax = 64;

/** In any shape, ordered by text, token, head and channel. */
export interface DeltaInputs {
  readonly query: string;
  readonly key: string;
  readonly value: string;
  /** β and g: one number for each head. */
  readonly strength: string;
  readonly logDecay: string;
}

/** How texts are cut into chunks. Short texts have one short chunk, so that generating a token pads nothing. */
function chunksOf({ graph, span, once }: DecoderGraph) {
  const list = (...parts: readonly (string | number)[]): string =>
    graph.node(
      'Concat',
      parts.map((part) => (typeof part === 'number' ? graph.int64s([part]) : part)),
      { axis: int(0) },
    );
  const size = once('chunk', () => graph.node('Min', [span.length, graph.int64s([chunkTokensMax])]));
  const count = once('chunks', () =>
    graph.node('Div', [
      graph.node('Add', [span.length, graph.int64s([chunkTokensMax - 1])]),
      graph.int64s([chunkTokensMax]),
    ]),
  );
  const padded = once('padded', () => graph.node('Mul', [count, size]));
  const places = once('chunk places', () =>
    graph.node('Range', [graph.int64(0), graph.node('Squeeze', [size, graph.int64s([0])]), graph.int64(1)]),
  );
  /** Compares the block of each row with that of each column, [size, size]. */
  const compared = (operator: string, block: number): string => {
    const blocks = graph.node('Div', [places, graph.int64(block)]);
    return graph.node(operator, [graph.node('Unsqueeze', [blocks, graph.int64s([1])]), blocks]);
  };
  const mask = (key: string, flags: () => string): string => once(key, () => cast(graph, flags()));
  return {
    /** → [chunks, batch, heads, size, width], filled up with zeros, which leave the state as it is. */
    cut(x: string, heads: number, width: number): string {
      const byText = graph.node('Reshape', [x, list(span.batch, span.length, heads * width)]);
      const filled = graph.node('Pad', [
        byText,
        list(0, 0, 0, 0, graph.node('Sub', [padded, span.length]), 0),
      ]);
      const chunks = graph.node('Reshape', [filled, list(span.batch, count, size, heads, width)]);
      return graph.node('Transpose', [chunks], { perm: ints([1, 0, 3, 2, 4]) });
    },
    /** Back to [batch, tokens, heads, width]. */
    join(x: string, heads: number, width: number): string {
      const byText = graph.node('Transpose', [x], { perm: ints([1, 0, 3, 2, 4]) });
      const filled = graph.node('Reshape', [byText, list(span.batch, padded, heads, width)]);
      return graph.node('Slice', [filled, graph.int64s([0]), span.length, graph.int64s([1])]);
    },
    identity: mask('chunk identity', () => compared('Equal', 1)),
    causal: mask('chunk causal', () => compared('GreaterOrEqual', 1)),
    /** The lower left quarter of each square of two blocks on the diagonal. */
    quarter: (block: number): string =>
      mask(`chunk quarter ${block}`, () =>
        graph.node('And', [compared('Greater', block), compared('Equal', 2 * block)]),
      ),
  };
}

/**
 * (I + L)⁻¹, where L is the part of a matrix below its diagonal. ONNX has no triangular solver, and a power series
 * cancels badly; this joins the inverses of blocks on the diagonal in pairs.
 */
function inverted({ graph }: DecoderGraph, chunks: ReturnType<typeof chunksOf>, matrix: string): string {
  return blockSizes.reduce((inverse, block) => {
    const between = graph.node('Mul', [matrix, chunks.quarter(block)]);
    const corner =
      block === 1 ? between : graph.node('MatMul', [graph.node('MatMul', [inverse, between]), inverse]);
    return graph.node('Sub', [inverse, corner]);
  }, chunks.identity);
}

/** What each head reads from its state, [batch, tokens, heads, width of a value]. */
export function deltaRule(building: DecoderGraph, layer: number, inputs: DeltaInputs): string {
  const { graph, decoder, span } = building;
  const { heads, keyWidth, valueWidth } = (decoder.layers[layer] as Layer).linear as LinearHeads;
  const chunks = chunksOf(building);
  const mul = (left: string, right: string): string => graph.node('Mul', [left, right]);
  const product = (left: string, right: string): string => graph.node('MatMul', [left, right]);
  const turned = (x: string): string => graph.node('Transpose', [x], { perm: ints([0, 1, 2, 4, 3]) });
  const query = chunks.cut(inputs.query, heads, keyWidth);
  const key = chunks.cut(inputs.key, heads, keyWidth);
  const strength = chunks.cut(inputs.strength, heads, 1);
  const logDecay = chunks.cut(inputs.logDecay, heads, 1);
  const logSoFar = graph.node('CumSum', [logDecay, graph.int64(3)]);
  const logRest = graph.node('CumSum', [logDecay, graph.int64(3)], { exclusive: int(1), reverse: int(1) });
  const soFar = graph.node('Exp', [logSoFar]);
  // Masked before Exp too, which would overflow above the diagonal.
  const logBetween = mul(graph.node('Sub', [logSoFar, turned(logSoFar)]), chunks.causal);
  const between = mul(graph.node('Exp', [logBetween]), chunks.causal);
  const [keys, weighted] = [turned(key), mul(key, strength)];
  const solver = inverted(building, chunks, mul(product(weighted, keys), between));
  const byChunk = {
    written: product(solver, mul(chunks.cut(inputs.value, heads, valueWidth), strength)),
    erasing: product(solver, mul(weighted, soFar)),
    reading: mul(query, soFar),
    scores: mul(product(query, keys), between),
    storing: turned(mul(key, graph.node('Exp', [logRest]))),
    decay: graph.node('Exp', [graph.node('ReduceSum', [logDecay, graph.int64s([3])])]),
  };
  const body = graph.subgraph('chunk');
  const given = (name: string, rows: number | string, columns: number | string): string =>
    body.input(`chunk.${layer}.${name}`, 'float32', ['?', heads, rows, columns]);
  const state = given('state', keyWidth, valueWidth);
  const [written, erasing] = [given('written', '?', valueWidth), given('erasing', '?', keyWidth)];
  const [reading, scores] = [given('reading', '?', keyWidth), given('scores', '?', '?')];
  const [storing, decay] = [given('storing', keyWidth, '?'), given('decay', 1, 1)];
  const change = body.node('Sub', [written, body.node('MatMul', [erasing, state])]);
  const next = body.node('Add', [body.node('Mul', [state, decay]), body.node('MatMul', [storing, change])]);
  const read = body.node('Add', [
    body.node('MatMul', [reading, state]),
    body.node('MatMul', [scores, change]),
  ]);
  body.output(next, 'float32', ['?', heads, keyWidth, valueWidth]);
  body.output(read, 'float32', ['?', heads, '?', valueWidth]);
  const { first, keep } = span.stateOf(layer, [heads, keyWidth, valueWidth]);
  const scanned = Object.values(byChunk);
  const [last = '', all = ''] = graph.nodes('Scan', [first, ...scanned], ['state', 'read'], {
    body: graphAttribute(body.graph()),
    num_scan_inputs: int(scanned.length),
  });
  keep(last);
  return chunks.join(all, heads, valueWidth);
}

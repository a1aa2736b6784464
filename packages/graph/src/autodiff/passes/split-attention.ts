/**
 * Causal attention in blocks of queries. Half of all scores of a causal model are masked: computed, and thrown away. A
 * block of queries needs no keys behind its last query, so products and softmax over shorter rows do the same with
 * less.
 */

import type { GraphBuilder } from '../../onnx/graph-builder.ts';
import { int, intOf, type Model, type Node, plainNode } from '../../onnx/model.ts';
import { readersIn } from '../../onnx/subgraphs.ts';
import { queryBlock } from '../defaults.ts';
import { constantsFor, freshNames, rewrittenModel } from './pass.ts';
import { type Expressions, factsOf } from './pattern.ts';

/** softmax(scale(query·keys) + mask)·values, each step read by the next one alone. */
interface Attention {
  readonly product: Node;
  /** Multiplications and divisions by single numbers, and the tanh of scores that are capped. */
  readonly scales: readonly Node[];
  readonly masking: Node;
  readonly mask: string;
  readonly softmax: Node;
  readonly mixing: Node;
  /** How many queries, and as many keys. */
  readonly length: number;
  readonly rank: number;
}

const isPlain = ({ domain, operator }: Node, ...operators: readonly string[]): boolean =>
  domain === '' && operators.includes(operator);

/** The product behind scores, and what scales it. */
function scoresOf(
  value: string,
  { producerOf, scalarOf }: Expressions,
): Pick<Attention, 'product' | 'scales'> | undefined {
  const scales: Node[] = [];
  for (let node = producerOf(value); node; node = producerOf(node.inputs[0] ?? '')) {
    if (isPlain(node, 'MatMul')) return { product: node, scales: scales.toReversed() };
    const isByNumber = isPlain(node, 'Mul', 'Div') && scalarOf(node.inputs[1] ?? '') !== undefined;
    if (!isByNumber && !isPlain(node, 'Tanh')) return undefined;
    scales.push(node);
  }
  return undefined;
}

/** Attention of as many queries as keys, with a mask that is the same for all of them in size. */
function findAttention(model: Model): readonly Attention[] {
  const expressions = factsOf(model);
  const shapeOf = (value: string) => expressions.shapeOf(value) ?? [];
  const readers = readersIn(model.graph.nodes);
  const outputs = new Set(model.graph.outputs.map(({ name }) => name));
  const onlyReader = ({ outputs: [value = ''] }: Node): Node | undefined => {
    const all = readers.get(value) ?? [];
    return all.length === 1 && !outputs.has(value) ? all[0] : undefined;
  };
  return model.graph.nodes.flatMap((softmax): readonly Attention[] => {
    const masking = expressions.producerOf(softmax.inputs[0] ?? '');
    const mixing = onlyReader(softmax);
    const shape = shapeOf(softmax.inputs[0] ?? '');
    const rank = shape.length;
    const length = shape.at(-1);
    const isLast = [-1, rank - 1].includes(intOf(softmax, 'axis', -1));
    if (!masking || !mixing || !isLast) return [];
    if (!isPlain(softmax, 'Softmax') || !isPlain(masking, 'Add') || !isPlain(mixing, 'MatMul')) return [];
    if (typeof length !== 'number' || shape.at(-2) !== length || length <= queryBlock || rank < 3) return [];
    if (mixing.inputs[0] !== softmax.outputs[0]) return [];
    return [masking.inputs, masking.inputs.toReversed()].flatMap(([value = '', mask = '']) => {
      const scores = scoresOf(value, expressions);
      const isSquare = [-1, -2].every((axis) => shapeOf(mask).at(axis) === length);
      const chain = scores && [scores.product, ...scores.scales, masking, softmax];
      const isOurs = chain?.every((node, index) => onlyReader(node) === (chain[index + 1] ?? mixing));
      const factors = [scores?.product, mixing].every((node) =>
        node?.inputs.every((input) => shapeOf(input).length === rank),
      );
      return scores && isSquare && isOurs && factors
        ? [{ ...scores, masking, mask, softmax, mixing, length, rank }]
        : [];
    });
  });
}

/** What is added to attention's scores: each may be a causal mask. */
export const attentionMasks = (model: Model): readonly string[] => [
  ...new Set(findAttention(model).map(({ mask }) => mask)),
];

/** One attention as nodes over blocks of queries. */
function inBlocks(
  attention: Attention,
  builder: GraphBuilder,
  fresh: (stem: string) => string,
): readonly Node[] {
  const { product, scales, mask, softmax, mixing, length, rank } = attention;
  const nodes: Node[] = [];
  const node = (operator: string, inputs: readonly string[], attributes: Node['attributes'] = {}): string => {
    const output = fresh(`${mixing.outputs[0]}.${operator}`);
    nodes.push(plainNode(operator, inputs, output, attributes));
    return output;
  };
  /** A part of the last axis, or of one before it. */
  const cut = (value: string, axis: number, from: number, to: number): string =>
    from === 0 && to === length
      ? value
      : node('Slice', [
          value,
          ...[from, to, axis].map((each) => builder.int64s([each])),
          builder.int64s([1]),
        ]);
  const [query = '', keys = ''] = product.inputs;
  const blocks = Array.from({ length: Math.ceil(length / queryBlock) }, (_, index) => {
    const [from, to] = [index * queryBlock, Math.min(length, (index + 1) * queryBlock)];
    const raw = node('MatMul', [cut(query, -2, from, to), cut(keys, -1, 0, to)]);
    const scores = scales.reduce(
      (value, scale) => node(scale.operator, [value, ...scale.inputs.slice(1)], scale.attributes),
      raw,
    );
    const masked = node('Add', [scores, cut(cut(mask, -2, from, to), -1, 0, to)]);
    const weights = node('Softmax', [masked], softmax.attributes);
    return node('MatMul', [weights, cut(mixing.inputs[1] ?? '', -2, 0, to)]);
  });
  return [...nodes, plainNode('Concat', blocks, mixing.outputs[0] ?? '', { axis: int(rank - 2) })];
}

/** The same model, in which attention with one of these masks, which are causal, never looks at later blocks. */
export function splitAttention(model: Model, causal: ReadonlySet<string>): Model {
  const found = new Map(
    findAttention(model).flatMap((attention) =>
      causal.has(attention.mask) ? [[attention.mixing, attention]] : [],
    ),
  );
  if (found.size === 0) return model;
  const { graph } = model;
  const builder = constantsFor(model);
  const fresh = freshNames(graph);
  const nodes = graph.nodes.flatMap((node) => {
    const attention = found.get(node);
    return attention ? inBlocks(attention, builder, fresh) : [node];
  });
  return rewrittenModel(model, nodes, builder);
}

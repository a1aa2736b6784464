/**
 * Low-rank adaptation as a rewriting of the graph. A product y = x·W of a chosen weight becomes
 * y = x·W + scale·(x·A)·B with A [in, rank] and B [rank, out]: the old product's output is renamed to `<y>.base`, the
 * new sum takes the name y, so nothing else changes. The inserted nodes are named `lora:…`, which is how
 * `mergeAdapters` finds them again; metadata `murmuration.lora` keeps what merging needs.
 */

import { createGraphBuilder, type GraphBuilder } from '../../onnx/graph-builder.ts';
import {
  float,
  floatOf,
  intOf,
  intsOf,
  type Model,
  type Node,
  plainNode,
  type Tensor,
} from '../../onnx/model.ts';
import type { ParameterDeclaration } from '../../onnx/parameters.ts';
import { allNames } from '../../onnx/subgraphs.ts';
import { loraRankMax } from '../defaults.ts';
import { badRequest } from '../errors.ts';
import { hasTexts, readMetadata } from '../metadata.ts';
import { firstNames, matchesPattern, matchesWeight } from './patterns.ts';
import type { Trainable } from './trainable.ts';

/** The metadata key under which adapters are listed, as JSON. */
export const adaptersKey = 'murmuration.lora';

/** Names of nodes that belong to adapters begin so. */
export const insertedPrefix = 'lora:';

/** One adapted weight. */
export interface Adapter {
  readonly weight: string;
  readonly a: string;
  readonly b: string;
  readonly scale: number;
  /** Whether the weight lies as [out, in]. */
  readonly transposed: boolean;
}

type Lora = Extract<Trainable, { readonly kind: 'lora' }>;

/** A product with a weight: by itself, or behind a transposition. */
interface Product {
  readonly node: Node;
  readonly weight: Tensor;
  readonly transposed: boolean;
}

export const isProduct = ({ operator }: Node): boolean => operator === 'MatMul' || operator === 'Gemm';

/** Whether a node turns a matrix. */
export const swaps = (node: Node | undefined): node is Node =>
  node?.operator === 'Transpose' && (intsOf(node, 'perm') ?? [1, 0]).join() === '1,0';

function productsOf(model: Model): readonly Product[] {
  const weights = new Map(
    model.graph.initializers
      .filter(({ type, shape }) => type === 'float32' && shape.length === 2)
      .map((tensor) => [tensor.name, tensor]),
  );
  const producers = new Map(model.graph.nodes.flatMap((node) => node.outputs.map((name) => [name, node])));
  return model.graph.nodes.flatMap((node): readonly Product[] => {
    const input = node.inputs[1] ?? '';
    if (!isProduct(node) || intOf(node, 'transA', 0) === 1) return [];
    const producer = producers.get(input);
    const turned = swaps(producer);
    const weight = weights.get(turned ? (producer?.inputs[0] ?? '') : input);
    return weight ? [{ node, weight, transposed: turned !== (intOf(node, 'transB', 0) === 1) }] : [];
  });
}

const lastDimensions = ({ weight, transposed }: Product): readonly [number, number] => {
  const [first = 0, second = 0] = weight.shape;
  return transposed ? [second, first] : [first, second];
};

/** What trains, and the graph with adapters. */
export interface WithAdapters {
  readonly model: Model;
  readonly declarations: readonly ParameterDeclaration[];
}

function checkSizes({ rank, alpha }: Lora): void {
  if (!Number.isSafeInteger(rank) || rank < 1 || rank > loraRankMax)
    throw badRequest(`The LoRA rank must be 1 to ${loraRankMax}, got ${rank}.`, { rank });
  if (alpha !== undefined && !(alpha > 0 && alpha < Number.POSITIVE_INFINITY))
    throw badRequest(`The LoRA alpha must be positive, got ${alpha}.`, { alpha });
}

/** What `mergeAdapters` goes by must be ours alone: no other adapters, and no other nodes of such a name. */
function checkNames({ graph }: Model): void {
  const clash = graph.nodes.find(({ name }) => name.startsWith(insertedPrefix));
  if (clash)
    throw badRequest(
      `Cannot add LoRA adapters: node ${clash.name} uses the reserved prefix ${insertedPrefix}. ` +
        'Use a model without adapters, or rename the node.',
      { node: clash.name },
    );
}

/** All but the one that ends in the outputs. */
function hiddenProducts(all: readonly Product[]): readonly Product[] {
  const head = all.at(-1)?.weight;
  const hidden = all.filter(({ weight }) => weight !== head);
  return hidden.length > 0 ? hidden : all;
}

function chooseProducts(model: Model, { targets, full }: Lora): readonly Product[] {
  const all = productsOf(model).filter(({ weight }) => !full?.includes(weight.name));
  if (!targets && all.length > 0) return full ? all : hiddenProducts(all);
  const matches = ({ weight, node }: Product, pattern: string): boolean =>
    matchesWeight(weight, [pattern]) || matchesPattern(node.name, [pattern]);
  const idle = targets?.find((pattern) => !all.some((product) => matches(product, pattern)));
  if (!targets || targets.length === 0 || idle !== undefined)
    throw badRequest(
      `The LoRA target ${JSON.stringify(idle ?? '')} matches no weight of a matrix product. Choose from: ` +
        firstNames(new Set(all.map(({ weight }) => weight.name))),
      { targets },
    );
  return all.filter((product) => targets.some((pattern) => matches(product, pattern)));
}

/**
 * Puts adapters beside the products that `lora.targets` choose. A begins uniform within ±1/√in, B at zero, so that the
 * graph computes what it did. Throws `AutodiffError` `bad-request` when a target is no two-dimensional weight of a
 * MatMul or Gemm, or when a name that adapters have is taken.
 */
export function attachAdapters(model: Model, lora: Lora): WithAdapters {
  checkSizes(lora);
  checkNames(model);
  const chosen = chooseProducts(model, lora);
  const scale = (lora.alpha ?? 2 * lora.rank) / lora.rank;
  const builder = createGraphBuilder(model.graph.name, model);
  const names = allNames(model.graph);
  const adapters = new Map<string, Adapter>();
  const declarations: ParameterDeclaration[] = [];
  const adapterOf = (product: Product): Adapter => {
    const known = adapters.get(product.weight.name);
    if (known && known.transposed !== product.transposed)
      throw badRequest(
        `Cannot add a LoRA adapter to ${product.weight.name}: ` +
          'the weight is used both as [in, out] and as [out, in]. Remove it from the targets.',
        { weight: product.weight.name },
      );
    if (known) return known;
    const [from, to] = lastDimensions(product);
    const { name } = product.weight;
    const declare = (suffix: string, shape: readonly number[], limit: number): string => {
      const parameter = `lora.${name}.${suffix}`;
      if (names.has(parameter))
        throw badRequest(
          `Cannot add LoRA adapters: the model already has a value named ${parameter}. Rename that value.`,
          { name: parameter },
        );
      const initial =
        limit === 0 ? ({ kind: 'constant', value: 0 } as const) : ({ kind: 'uniform', limit } as const);
      declarations.push({ name: parameter, shape, initial, decays: true });
      return builder.input(parameter, 'float32', shape);
    };
    const adapter = {
      weight: name,
      a: declare('a', [from, lora.rank], 1 / Math.sqrt(from)),
      b: declare('b', [lora.rank, to], 0),
      scale,
      transposed: product.transposed,
    };
    adapters.set(name, adapter);
    return adapter;
  };
  const byNode = new Map(chosen.map((product) => [product.node, product]));
  const nodes = model.graph.nodes.flatMap((node): readonly Node[] => {
    const product = byNode.get(node);
    return product ? adapted(node, adapterOf(product), builder) : [node];
  });
  const made = builder.model({ [adaptersKey]: JSON.stringify([...adapters.values()]) });
  return { model: { ...made, graph: { ...made.graph, nodes } }, declarations };
}

/** y = base + (x·A·scale)·B, as nodes around the product. */
function adapted(node: Node, adapter: Adapter, builder: GraphBuilder): readonly Node[] {
  const y = node.outputs[0] as string;
  const x = node.inputs[0] as string;
  const base = `${y}.base`;
  const added = (operator: string, inputs: readonly string[], output: string): Node => ({
    ...plainNode(operator, inputs, output),
    name: `${insertedPrefix}${output}`,
  });
  const plain: Node = { ...node, outputs: [base] };
  if (node.operator === 'Gemm')
    return [
      plain,
      {
        ...added('Gemm', [x, adapter.a], `${y}.down`),
        attributes: { alpha: float(adapter.scale * floatOf(node, 'alpha', 1)) },
      },
      added('Gemm', [`${y}.down`, adapter.b, base], y),
    ];
  return [
    plain,
    added('MatMul', [x, adapter.a], `${y}.down`),
    added('Mul', [`${y}.down`, builder.float32(adapter.scale)], `${y}.scaled`),
    added('MatMul', [`${y}.scaled`, adapter.b], `${y}.up`),
    added('Add', [base, `${y}.up`], y),
  ];
}

const isAdapters = (value: unknown): value is readonly Adapter[] =>
  Array.isArray(value) &&
  value.every(
    (entry: unknown) =>
      hasTexts(entry, 'weight', 'a', 'b') &&
      Number.isFinite((entry as { scale?: unknown }).scale) &&
      typeof (entry as { transposed?: unknown }).transposed === 'boolean',
  );

/** The adapters in a model, if it has any. Throws `AutodiffError` `bad-request` for metadata that lists none. */
export const adaptersOf = (model: Model): readonly Adapter[] =>
  readMetadata(model, { key: adaptersKey, expected: 'a list of adapters', holds: isAdapters }) ?? [];

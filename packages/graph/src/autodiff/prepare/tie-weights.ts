import { intOf, ints, type Model, type Node, plainNode, type Tensor } from '../../onnx/model.ts';
import { renameGraph, usedValues } from '../../onnx/subgraphs.ts';
import { tensorPieces } from '../../onnx/tensor-pieces.ts';
import { isProduct, swaps } from './lora.ts';

/** An output head that became one with an embedding. */
export interface Tie {
  /** The head's weight, which is gone. */
  readonly head: string;
  readonly embedding: string;
}

/** A matrix with a row per token or class. */
interface Table {
  readonly name: string;
  readonly shape: readonly [number, number];
  /** The elements' bits by row, in pieces whose lengths depend on the shape alone. */
  pieces(): Generator<Uint32Array>;
  /** Whether the file holds it with a column per class. */
  readonly turned: boolean;
}

const bitsOf = ({ buffer, byteOffset, length }: Float32Array): Uint32Array =>
  new Uint32Array(buffer, byteOffset, length);

function* bitPieces(tensor: Tensor): Generator<Uint32Array> {
  for (const piece of tensorPieces(tensor)) yield bitsOf(piece);
}

function isUniform(tensor: Tensor): boolean {
  let first: number | undefined;
  for (const bits of bitPieces(tensor)) {
    first ??= bits[0];
    if (bits.some((value) => value !== first)) return false;
  }
  return true;
}

function transposed({ name, type, shape, data }: Tensor): Tensor {
  const [rows, columns] = shape as [number, number];
  const bits = bitsOf(data as Float32Array);
  const byRow = bits.map((_, index) => bits[(index % rows) * columns + Math.floor(index / rows)] as number);
  return { name, type, shape: [columns, rows], data: new Float32Array(byRow.buffer) };
}

function tableOf(tensor: Tensor | undefined, turned: boolean): Table | undefined {
  if (tensor?.type !== 'float32' || tensor.shape.length !== 2 || isUniform(tensor)) return undefined;
  const byRow = turned ? transposed(tensor) : tensor;
  return {
    name: tensor.name,
    shape: byRow.shape as [number, number],
    pieces: () => bitPieces(byRow),
    turned,
  };
}

/** What equal tables have in common, and hardly any others. */
function fingerprint({ shape, pieces }: Table): string {
  let mixed = 0;
  for (const bits of pieces())
    for (let i = 0; i < bits.length; i++)
      mixed = Math.imul((mixed << 5) ^ (mixed >>> 27) ^ (bits[i] as number), 0x9e3779b1);
  return `${shape}:${mixed}`;
}

/** Of two tables of one shape. */
function areEqual(left: Table, right: Table): boolean {
  const others = right.pieces();
  for (const bits of left.pieces()) {
    const other = others.next().value as Uint32Array;
    if (!bits.every((value, index) => value === other[index])) return false;
  }
  return true;
}

/** Operators behind which a product is no output head. */
const products: ReadonlySet<string> = new Set([
  'MatMul',
  'Gemm',
  'Conv',
  'ConvTranspose',
  'Einsum',
  'Attention',
  'LSTM',
  'GRU',
  'RNN',
]);

/** The products that come last on the way to an output. */
function lastProducts({ graph }: Model): readonly Node[] {
  const reaching = new Set(graph.outputs.map(({ name }) => name));
  const last: Node[] = [];
  for (const node of graph.nodes.toReversed()) {
    if (!node.outputs.some((output) => reaching.has(output))) continue;
    if (products.has(node.operator)) last.push(node);
    else for (const name of usedValues(node)) reaching.add(name);
  }
  return last;
}

/** The weights of output heads: second factors of products, perhaps behind a Transpose. */
function headsOf(model: Model, weights: ReadonlyMap<string, Tensor>): readonly Table[] {
  const makers = new Map(model.graph.nodes.map((node) => [node.outputs[0] ?? '', node]));
  const seen = new Set<string>();
  return lastProducts(model).flatMap((node) => {
    const [, factor = ''] = node.inputs;
    const maker = makers.get(factor);
    const isTurned = swaps(maker);
    const name = (isTurned ? maker.inputs[0] : factor) ?? '';
    if (seen.has(name) || !isProduct(node)) return [];
    seen.add(name);
    const classesAreRows = isTurned !== (intOf(node, 'transB', 0) === 1);
    return tableOf(weights.get(name), !classesAreRows) ?? [];
  });
}

/** The weights whose rows are looked up. */
function embeddingsOf({ graph }: Model, weights: ReadonlyMap<string, Tensor>): readonly Table[] {
  const looked = graph.nodes.filter((node) => node.operator === 'Gather' && intOf(node, 'axis', 0) === 0);
  const names = new Set(looked.map(({ inputs }) => inputs[0] ?? ''));
  return [...names].flatMap((name) => tableOf(weights.get(name), false) ?? []);
}

/**
 * Makes one weight again of a language model's embedding and its output head, where an exporter wrote the head as a
 * copy, perhaps transposed: the head that has the embedding's values to the bit becomes the embedding. No others are
 * tied, since layers that were copied, or begin alike, are equal by chance; nor tables of one repeated value.
 */
export function tieWeights(model: Model): { readonly model: Model; readonly tied: readonly Tie[] } {
  const { graph } = model;
  const weights = new Map(graph.initializers.map((tensor) => [tensor.name, tensor]));
  const tables = embeddingsOf(model, weights);
  const heads = tables.length > 0 ? headsOf(model, weights) : [];
  // A head that is the only embedding already need not be read.
  if (new Set([...tables, ...heads].map(({ name }) => name)).size < 2) return { model, tied: [] };
  const embeddings = new Map(tables.toReversed().map((table) => [fingerprint(table), table]));
  const equal = new Map<string, string>();
  const turned: Node[] = [];
  const tied: Tie[] = [];
  for (const head of heads) {
    const embedding = embeddings.get(fingerprint(head));
    if (!embedding || embedding.name === head.name || !areEqual(embedding, head)) continue;
    tied.push({ head: head.name, embedding: embedding.name });
    if (head.turned) turned.push(plainNode('Transpose', [embedding.name], head.name, { perm: ints([1, 0]) }));
    else equal.set(head.name, embedding.name);
  }
  if (tied.length === 0) return { model, tied };
  const gone = new Set(tied.map(({ head }) => head));
  const rest = {
    ...graph,
    nodes: [...turned, ...graph.nodes],
    initializers: graph.initializers.filter(({ name }) => !gone.has(name)),
  };
  return { model: { ...model, graph: renameGraph(rest, (name) => equal.get(name) ?? name) }, tied };
}

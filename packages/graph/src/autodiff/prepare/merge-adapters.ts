/** Adapters become part of the weights that they adapt. */
import type { Model, Node, Tensor } from '../../onnx/model.ts';
import { renameValues } from '../../onnx/subgraphs.ts';
import { badRequest } from '../errors.ts';
import { type Adapter, adaptersKey, adaptersOf, insertedPrefix, swaps } from './lora.ts';

/** Throws unless three float32 matrices have the sizes of a weight and its adapter. */
function checkShapes(weight: Tensor, a: Tensor, b: Tensor, transposed: boolean): void {
  const [from, rank] = a.shape;
  const to = b.shape[1];
  const fits =
    [weight, a, b].every(({ type, shape }) => type === 'float32' && shape.length === 2) &&
    b.shape[0] === rank &&
    weight.shape.join() === (transposed ? [to, from] : [from, to]).join();
  if (!fits)
    throw badRequest(
      `lora: expected float32 matrices [in, rank] and [rank, out] beside ${weight.name} [${weight.shape}], ` +
        `got [${a.shape}] and [${b.shape}]`,
      { weight: weight.name },
    );
}

const transpose = (values: Float32Array, rows: number, columns: number): Float32Array =>
  values.map((_, index) => values[(index % rows) * columns + Math.floor(index / rows)] as number);

function addMultiple(sums: Float64Array, factor: number, values: Float32Array): void {
  for (let i = 0; i < sums.length; i++) sums[i] = (sums[i] as number) + factor * (values[i] as number);
}

/** W + scale·A·B, row by row; sums in double precision. */
export function mergedWeight(weight: Tensor, a: Tensor, b: Tensor, { scale, transposed }: Adapter): Tensor {
  checkShapes(weight, a, b, transposed);
  const [from = 0, rank = 0] = a.shape;
  const to = b.shape[1] ?? 0;
  // With one factor for each row of the weight, and the other along its columns, memory is read in order.
  const [rows, columns] = transposed ? [to, from] : [from, to];
  const left = transposed ? transpose(b.data as Float32Array, rank, to) : (a.data as Float32Array);
  const right = transposed ? transpose(a.data as Float32Array, from, rank) : (b.data as Float32Array);
  const data = (weight.data as Float32Array).slice();
  const sums = new Float64Array(columns);
  for (let row = 0; row < rows; row++) {
    sums.fill(0);
    for (let r = 0; r < rank; r++)
      addMultiple(sums, left[row * rank + r] as number, right.subarray(r * columns));
    for (let at = row * columns, column = 0; column < columns; at++, column++)
      data[at] = (data[at] as number) + scale * (sums[column] as number);
  }
  return { ...weight, data };
}

const isInserted = ({ name }: Node): boolean => name.startsWith(insertedPrefix);

/** The outputs of adapted products, and what they are called without adapters. */
const sumsOf = (nodes: readonly Node[]): ReadonlyMap<string, string> =>
  new Map(nodes.filter(isInserted).flatMap(({ outputs }) => outputs.map((y) => [`${y}.base`, y])));

/** What reads a value, itself or turned. */
const readersOf = (nodes: readonly Node[], name: string): readonly Node[] =>
  nodes
    .filter(({ inputs }) => inputs.includes(name))
    .flatMap((node) => (swaps(node) ? readersOf(nodes, node.outputs[0] as string) : [node]));

/**
 * What a weight is called with its adapter inside: a weight that others read, too, keeps its name and values for them, as
 * an embedding does that is the output head.
 */
export function mergedName({ graph: { nodes } }: Model, weight: string): string {
  const sums = sumsOf(nodes);
  const isShared = readersOf(nodes, weight).some(({ outputs }) => !sums.has(outputs[0] ?? ''));
  return isShared ? `${weight}.adapted` : weight;
}

/** Lets the adapted products among `nodes` read `merged` instead of `weight`. */
function redirected(nodes: readonly Node[], weight: string, merged: string): readonly Node[] {
  const sums = sumsOf(nodes);
  const turned = new Map(
    nodes
      .filter((node) => swaps(node) && node.inputs[0] === weight)
      .map((node) => [node.outputs[0] as string, `${merged}.${node.outputs[0]}`]),
  );
  const renamed = (name: string): string => (name === weight ? merged : (turned.get(name) ?? name));
  return nodes.flatMap((node): readonly Node[] => {
    if (turned.has(node.outputs[0] ?? '')) return [node, renameValues(node, renamed)];
    return sums.has(node.outputs[0] ?? '') ? [{ ...node, inputs: node.inputs.map(renamed) }] : [node];
  });
}

/**
 * Merges adapters into their weights: the model, whose weights and adapters are all initializers, gets its old nodes
 * back with W + scale·A·B as weights (`mergedName`). A model without adapters is given back as it is. Throws
 * `AutodiffError` `bad-request` for adapters that are not there, or do not fit their weights.
 */
export function mergeAdapters(model: Model): Model {
  const adapters = adaptersOf(model);
  if (adapters.length === 0) return model;
  const tensors = new Map(model.graph.initializers.map((tensor) => [tensor.name, tensor]));
  const tensor = (name: string): Tensor => {
    const found = tensors.get(name);
    if (found) return found;
    throw badRequest(`lora: expected the weight ${name} inside the model, got none`, { name });
  };
  let { nodes } = model.graph;
  for (const adapter of adapters) {
    const { weight, a, b } = adapter;
    const name = mergedName(model, weight);
    tensors.set(name, { ...mergedWeight(tensor(weight), tensor(a), tensor(b), adapter), name });
    if (name !== weight) nodes = redirected(nodes, weight, name);
  }
  for (const { a, b } of adapters) for (const name of [a, b]) tensors.delete(name);
  const sums = sumsOf(nodes);
  const plain = nodes
    .filter((node) => !isInserted(node))
    .map((node) => renameValues(node, (name) => sums.get(name) ?? name));
  const { [adaptersKey]: _, ...metadata } = model.metadata;
  return { ...model, metadata, graph: { ...model.graph, nodes: plain, initializers: [...tensors.values()] } };
}

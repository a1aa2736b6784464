/**
 * Replaces operators by smaller ones before a model is differentiated: an LSTM by a product and a Scan, attention by
 * two products and a softmax. Only nodes that a parameter reaches are replaced, so that whatever is frozen keeps its
 * fused kernel. A lowering (src/lowerings/, one entry per operator) appends nodes and names the values that take the
 * place of the node's outputs; the nodes are then moved to where the node was, and those values get the outputs'
 * names, so that nobody else notices.
 */

import { describeNode } from '../../onnx/describe-node.ts';
import { type Model, type Node, plainNode } from '../../onnx/model.ts';
import { reachedValues } from '../../onnx/prune.ts';
import { renameValues, usedValues } from '../../onnx/subgraphs.ts';
import { type Backward, createBackward } from '../backward.ts';
import { AutodiffError } from '../errors.ts';
import { type Lowering, type LoweringContext, type Lowerings, operatorKey } from '../lowerings/lowering.ts';
import { unsupported } from '../rules/rule.ts';

function createContext(
  node: Node,
  backward: Backward,
  shared: Map<string, string>,
  reached: ReadonlySet<string>,
): LoweringContext {
  return {
    node,
    backward,
    op: backward.op,
    ops: backward.ops,
    input: (index) => node.inputs[index] ?? '',
    isReached: (index) => reached.has(node.inputs[index] ?? ''),
    has: (output) => (node.outputs[output] ?? '') !== '',
    shapeOf: backward.shapeOf,
    sizeOf(value, axis) {
      const size = backward.shapeOf(value).at(axis);
      if (typeof size === 'number') return size;
      throw new AutodiffError(
        `Cannot differentiate ${describeNode(node)}: dimension ${axis} of ${value} must be a fixed number, ` +
          `got ${size}. Export the model with a fixed size there.`,
        { code: 'unknown-shape', node: node.name, value },
      );
    },
    number: (value) => backward.number(value, node.inputs[0] ?? ''),
    once(key, make) {
      const known = shared.get(key) ?? make();
      shared.set(key, known);
      return known;
    },
    refuse(reason) {
      throw unsupported(node, reason);
    },
  };
}

/** The nodes that replace one, the last ones giving its outputs under their own names. */
function fitted(
  node: Node,
  nodes: readonly Node[],
  values: readonly (string | undefined)[],
): readonly Node[] {
  const own = new Set(nodes.flatMap(({ outputs }) => outputs));
  const renamed = new Map<string, string>();
  const copies: Node[] = [];
  node.outputs.forEach((output, index) => {
    const value = values[index];
    if (output === '' || value === undefined) return;
    if (own.has(value) && !renamed.has(value)) renamed.set(value, output);
    else copies.push(plainNode('Identity', [renamed.get(value) ?? value], output));
  });
  const rename = (value: string): string => renamed.get(value) ?? value;
  return [...nodes.map((each) => ({ ...renameValues(each, rename), name: rename(each.name) })), ...copies];
}

/**
 * The model with every node that has a lowering, and that one of the parameters reaches, replaced. What it computes
 * stays the same. Throws `AutodiffError` `unsupported` or `unknown-shape` for a node that cannot be replaced.
 */
export function lowerOperators(model: Model, parameters: readonly string[], lowerings: Lowerings): Model {
  const reached = reachedValues(model.graph.nodes, parameters);
  const loweringOf = (node: Node): Lowering | undefined => {
    const key = operatorKey(node);
    const wanted = Object.hasOwn(lowerings, key) && usedValues(node).some((value) => reached.has(value));
    return wanted ? lowerings[key] : undefined;
  };
  if (!model.graph.nodes.some(loweringOf)) return model;
  const backward = createBackward(model);
  const shared = new Map<string, string>();
  const pieces: { node: Node; values: readonly (string | undefined)[]; to: number }[] = [];
  const nodes: Node[] = [];
  for (const node of model.graph.nodes) {
    const values = loweringOf(node)?.(createContext(node, backward, shared, reached));
    if (values) pieces.push({ node, values, to: backward.graph.graph().nodes.length });
  }
  const whole = backward.graph.model();
  let from = model.graph.nodes.length;
  for (const node of model.graph.nodes) {
    const piece = pieces[0]?.node === node ? pieces.shift() : undefined;
    if (piece) nodes.push(...fitted(node, whole.graph.nodes.slice(from, piece.to), piece.values));
    else nodes.push(node);
    from = piece?.to ?? from;
  }
  return { ...whole, graph: { ...whole.graph, nodes } };
}

import { type Graph, graphAttribute, type Node } from '../../onnx/model.ts';
import { allNames, capturedValues, givenNames, renameGraph } from '../../onnx/subgraphs.ts';
import type { Backward } from '../backward.ts';
import { bodyModel, mapRepeating, scanParts } from '../scan-node.ts';
import type { Pass } from './pass.ts';

/** A Scan with its body rewritten as if it were a model whose inputs are all trained. */
function rewritten(node: Node, backward: Backward, pass: Pass, names: ReadonlySet<string>): Node {
  const parts = scanParts(node);
  const { body } = parts;
  const captured = new Set(capturedValues(body));
  const model = bodyModel(backward, parts, []);
  const { graph } = pass(
    model,
    model.graph.inputs.filter(({ type }) => /^float/.test(type)).map(({ name }) => name),
  );
  if (graph === model.graph) return node;
  const own = allNames(body);
  const result: Graph = {
    ...body,
    nodes: graph.nodes,
    initializers: graph.initializers.filter(({ name }) => !captured.has(name)),
  };
  const added = new Set(givenNames(result).filter((name) => !own.has(name) && names.has(name)));
  const stem = node.outputs.find((output) => output !== '') ?? 'scan';
  const value = renameGraph(result, (name) => (added.has(name) ? `${stem}/${name}` : name));
  return { ...node, attributes: { ...node.attributes, body: graphAttribute(value) } };
}

/** A pass that applies another one to the bodies of all Scans and Loops that a parameter reaches, at any depth. */
export function insideScans(pass: Pass): Pass {
  const both: Pass = (body, values) => inside(pass(body, values), values);
  const inside: Pass = (model, parameters) => {
    const names = allNames(model.graph);
    return mapRepeating(model, parameters, (node, backward) => rewritten(node, backward, both, names));
  };
  return inside;
}

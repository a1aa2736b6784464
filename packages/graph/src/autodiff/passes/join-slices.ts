import { int, type Model, type Node } from '../../onnx/model.ts';
import { fromFront } from '../rules/rule.ts';
import { constantsFor, freshNames, rewrittenModel } from './pass.ts';
import { factsOf } from './pattern.ts';

/** A part of a value along an axis, from `start` to before `end`. */
interface Part {
  readonly node: Node;
  readonly start: number;
  readonly end: number;
}

/** The parts in order, if they make up a whole of `size` elements without gap or overlap. */
function wholeOf(parts: readonly Part[], size: number): readonly Part[] | undefined {
  const ordered = parts.toSorted((left, right) => left.start - right.start);
  const fits = ordered.every(({ start }, index) => start === (index === 0 ? 0 : ordered[index - 1]?.end));
  return parts.length > 1 && fits && ordered.at(-1)?.end === size ? ordered : undefined;
}

/**
 * Makes one Split of slices that take a value apart, as exporters write chunks: its gradient is one Concat, where each
 * slice's gradient is padded with zeros and added to the others.
 */
export function joinSlices(model: Model): Model {
  const { graph } = model;
  const { scalarOf, shapeOf } = factsOf(model);
  const groups = new Map<string, { size: number; axis: number; parts: Part[] }>();
  for (const node of graph.nodes) {
    const [x = '', ...lists] = node.inputs;
    const shape = shapeOf(x);
    const [start, end, given, step = 1] = lists.map(scalarOf);
    if (node.operator !== 'Slice' || node.domain !== '' || !shape || lists.length < 3 || step !== 1) continue;
    if (start === undefined || end === undefined || given === undefined) continue;
    const axis = fromFront(given, shape.length);
    const size = shape[axis];
    if (typeof size !== 'number') continue;
    const limit = (value: number): number => Math.min(Math.max(value < 0 ? value + size : value, 0), size);
    const key = `${axis} ${x}`;
    const group = groups.get(key) ?? { size, axis, parts: [] };
    groups.set(key, group);
    if (limit(start) < limit(end)) group.parts.push({ node, start: limit(start), end: limit(end) });
  }

  const builder = constantsFor(model);
  const fresh = freshNames(graph);
  const replaced = new Map<Node, readonly Node[]>();
  for (const { size, axis, parts } of groups.values()) {
    const whole = wholeOf(parts, size);
    const [first] = parts;
    if (!whole || !first) continue;
    for (const { node } of whole) replaced.set(node, []);
    const sizes = builder.int64s(whole.map(({ start, end }) => end - start));
    const split: Node = {
      name: fresh(`${first.node.name}.Split`),
      operator: 'Split',
      domain: '',
      inputs: [first.node.inputs[0] ?? '', sizes],
      outputs: whole.map(({ node }) => node.outputs[0] ?? ''),
      attributes: { axis: int(axis) },
    };
    replaced.set(first.node, [split]);
  }
  if (replaced.size === 0) return model;
  const nodes = graph.nodes.flatMap((node) => replaced.get(node) ?? [node]);
  return rewrittenModel(model, nodes, builder);
}

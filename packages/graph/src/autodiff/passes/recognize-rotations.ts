import {
  type Dimension,
  intOf,
  intsOf,
  type Model,
  microsoft,
  type Node,
  plainNode,
} from '../../onnx/model.ts';
import { fromFront } from '../rules/rule.ts';
import { constantsFor, freshNames, fusedModel } from './pass.ts';
import { type Facts, factsOf, matchPattern, type Pattern } from './pattern.ts';

/** x·cosines + concat(−second half of x, first half of x)·sines; which factor is x, its halves tell. */
const rotation: Pattern = {
  operator: 'Add',
  inputs: [
    {
      operator: 'Mul',
      inputs: [
        { operator: 'Concat', inputs: [{ operator: 'Neg', inputs: ['second'] }, 'first'], as: 'turned' },
        'sines',
      ],
    },
    { operator: 'Mul', inputs: ['one', 'other'] },
  ],
};

/** Operators that change each element by itself. */
const unary: ReadonlySet<string> = new Set(['Cos', 'Sin', 'Cast', 'Neg', 'Identity']);
const binary: ReadonlySet<string> = new Set(['Add', 'Sub', 'Mul', 'Div']);

const lastOf = (value: string, { shapeOf }: Facts): Dimension | undefined => shapeOf(value)?.at(-1);

/** Tells of which values the two halves of each row are provably equal. */
function createHalves(facts: Facts): (value: string) => boolean {
  const { producerOf, tensorOf, shapeOf } = facts;
  const known = new Map<string, boolean>();
  const isLast = (axis: number, value: string): boolean => {
    const rank = shapeOf(value)?.length ?? 0;
    return fromFront(axis, rank) === rank - 1;
  };
  const isConstantRow = (value: string): boolean => {
    const shape = shapeOf(value);
    return shape !== undefined && (shape.length === 0 || shape.at(-1) === 1);
  };
  const ofConstant = (value: string): boolean => {
    const { data, shape } = tensorOf(value) ?? {};
    const width = shape?.at(-1) ?? 0;
    if (!data || width < 2 || width % 2 !== 0) return false;
    return data.every((element, index) => index % width >= width / 2 || element === data[index + width / 2]);
  };
  const ofNode = (node: Node): boolean => {
    const { operator, inputs, outputs } = node;
    const [first = '', second = ''] = inputs;
    const [output = ''] = outputs;
    const keepsRows = lastOf(first, facts) === lastOf(output, facts);
    if (node.domain !== '' || typeof lastOf(output, facts) !== 'number') return false;
    if (unary.has(operator)) return haveEqualHalves(first);
    if (binary.has(operator)) return inputs.every((input) => isConstantRow(input) || haveEqualHalves(input));
    switch (operator) {
      case 'Concat':
        return isLast(intOf(node, 'axis', 0), output)
          ? inputs.length === 2 && first === second
          : inputs.every(haveEqualHalves);
      case 'Reshape':
      case 'Squeeze':
      case 'Unsqueeze':
      case 'Expand':
      case 'Slice':
        return keepsRows && haveEqualHalves(first);
      case 'Transpose':
        return intsOf(node, 'perm')?.at(-1) === (shapeOf(first)?.length ?? 0) - 1 && haveEqualHalves(first);
      case 'Gather':
        return !isLast(intOf(node, 'axis', 0), first) && haveEqualHalves(first);
      default:
        return false;
    }
  };
  const haveEqualHalves = (value: string): boolean => {
    const found = known.get(value);
    if (found !== undefined) return found;
    const node = producerOf(value);
    const equal = node ? ofNode(node) : ofConstant(value);
    known.set(value, equal);
    return equal;
  };
  return haveEqualHalves;
}

interface Half {
  readonly of: string;
  readonly half: 0 | 1;
}

/** A value as one half of another one's last axis. */
function halfOf(value: string, facts: Facts): Half | undefined {
  const node = facts.producerOf(value);
  const [of = '', ...lists] = node?.inputs ?? [];
  const [rank, width] = [facts.shapeOf(of)?.length ?? 0, lastOf(of, facts)];
  if (node?.domain !== '' || typeof width !== 'number' || lastOf(value, facts) !== width / 2)
    return undefined;
  if (node.operator === 'Split') {
    const isOurs = node.outputs.length === 2 && fromFront(intOf(node, 'axis', 0), rank) === rank - 1;
    return isOurs ? { of, half: value === node.outputs[0] ? 0 : 1 } : undefined;
  }
  const [start, , axis, step] = lists.map(facts.scalarOf);
  const isPlain = start !== undefined && axis !== undefined && (lists.length === 3 || step === 1);
  if (node.operator !== 'Slice' || !isPlain || fromFront(axis, rank) !== rank - 1) return undefined;
  if (start === 0 || start === -width) return { of, half: 0 };
  return start === width / 2 || start === -width / 2 ? { of, half: 1 } : undefined;
}

interface Rotation {
  readonly x: string;
  readonly cosines: string;
  readonly sines: string;
}

/**
 * Puts `RotaryEmbedding` in the place of rotary embeddings that are written in parts: queries or keys [batch, heads,
 * length, width] times cosines, plus themselves with the halves exchanged times sines. The operator has one angle for
 * both halves, so that this is done only where the halves of cosines and sines are equal whatever the graph is fed.
 */
export function recognizeRotations(model: Model): Model {
  const { graph } = model;
  const facts = factsOf(model);
  const haveEqualHalves = createHalves(facts);

  /** Whether there is one angle for every position and half channel, the same for all heads. */
  const areAngles = (value: string, x: readonly Dimension[]): boolean => {
    const shape = facts.shapeOf(value);
    if (!shape || shape.length < 2 || shape.length > 4 || shape.includes('?')) return false;
    const [batch, heads, length, width] = [...Array<Dimension>(4 - shape.length).fill(1), ...shape];
    const fits = heads === 1 && length === x[2] && width === x[3];
    return fits && (batch === 1 || batch === x[0]) && haveEqualHalves(value);
  };

  const rotationOf = (output: string): Rotation | undefined => {
    const match = facts.typeOf(output) === 'float32' && matchPattern(rotation, output, facts);
    if (!match) return undefined;
    const value = (name: string): string => match.values.get(name) ?? '';
    const [first, second] = [halfOf(value('first'), facts), halfOf(value('second'), facts)];
    const x = first?.of ?? '';
    if (first?.half !== 0 || second?.half !== 1 || second.of !== x) return undefined;
    const [one, other, sines] = [value('one'), value('other'), value('sines')];
    const cosines = one === x ? other : one;
    const shape = facts.shapeOf(x);
    const isWhole =
      shape?.length === 4 && lastOf(match.nodes.get('turned')?.outputs[0] ?? '', facts) === shape[3];
    const isAlike = facts.shapeOf(cosines)?.join() === facts.shapeOf(sines)?.join();
    const isRotation = isWhole && isAlike && (one === x || other === x);
    return isRotation && areAngles(cosines, shape) && areAngles(sines, shape)
      ? { x, cosines, sines }
      : undefined;
  };

  const builder = constantsFor(model);
  const fresh = freshNames(graph);
  const tables = new Map<string, string>();
  const nodes: Node[] = [];
  /** Whether each sequence has angles of its own. */
  const hasBatch = (angles: string): boolean => {
    const shape = facts.shapeOf(angles);
    return shape?.length === 4 && shape[0] !== 1;
  };
  /** The first halves of angles, [length, width / 2] or [batch, length, width / 2]. */
  const tableOf = (angles: string): string => {
    const made = tables.get(angles);
    if (made !== undefined) return made;
    const shape = facts.shapeOf(angles) ?? [];
    const add = (operator: string, inputs: readonly string[]): string => {
      const output = fresh(`${angles}.${operator}`);
      nodes.push(plainNode(operator, inputs, output));
      return output;
    };
    const limits = [0, Number(shape.at(-1)) / 2, shape.length - 1].map((limit) => builder.int64s([limit]));
    const half = add('Slice', [angles, ...limits]);
    const removed = hasBatch(angles) ? [1] : [...shape.keys()].slice(0, -2);
    const table = removed.length > 0 ? add('Squeeze', [half, builder.int64s(removed)]) : half;
    tables.set(angles, table);
    return table;
  };
  const rotating = (node: Node, { x, cosines, sines }: Rotation): Node => {
    const angles = [tableOf(cosines), tableOf(sines)];
    const same = { ...node, operator: 'RotaryEmbedding', attributes: {} };
    return hasBatch(cosines)
      ? { ...same, inputs: [x, ...angles] }
      : { ...same, domain: microsoft, inputs: [x, builder.int64s([0]), ...angles] };
  };
  for (const node of graph.nodes) {
    const found = rotationOf(node.outputs[0] ?? '');
    nodes.push(found ? rotating(node, found) : node);
  }
  return fusedModel(model, nodes, builder);
}

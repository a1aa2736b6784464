/**
 * From a graph for one unit to a graph for a batch of units, in which none knows of another. Values that depend on
 * samples are stacked, unit after unit (`stacking/rule.ts`); parameters, and what depends on nothing else, stay one for
 * all. Where both meet, a second node is added that computes the same from a copy of the parameters for each unit. Its
 * output is never read, but by its gradient rules each unit's copy gets a gradient of its own.
 */
import { areNumbers } from '../../onnx/dimension.ts';
import { type Model, type Node, randomOperators } from '../../onnx/model.ts';
import { renameValues, subgraphsOf } from '../../onnx/subgraphs.ts';
import { type Backward, createBackward } from '../backward.ts';
import { AutodiffError } from '../errors.ts';
import { operatorKey } from '../lowerings/lowering.ts';
import { dependenciesOf } from '../reverse.ts';
import { withoutGradient } from '../rules/without-gradient.ts';
import { notByUnit } from './not-by-unit.ts';
import type { StackingContext } from './stacking/rule.ts';
import { stackingRules } from './stacking/table.ts';

/** What is stacked: the canonical graph of one unit's loss. */
export interface StackUnitsRequest {
  readonly batch: number;
  readonly loss: string;
  /** Inputs that differ from unit to unit. */
  readonly samples: ReadonlySet<string>;
  readonly parameters: readonly string[];
}

/** A graph over a batch of units, to be gone on with. */
export interface StackedUnits {
  readonly backward: Backward;
  /** The value with the loss of each unit. */
  readonly losses: string;
  /** The nodes whose values differ from unit to unit. */
  readonly nodes: readonly Node[];
  /** Values in which samples and parameters meet, each with the same value computed from copies of parameters. */
  readonly meetings: ReadonlyMap<string, string>;
  /** The nodes that read copies of parameters. */
  readonly copying: readonly Node[];
  /** The copies of each parameter, stacked. */
  readonly copies: ReadonlyMap<string, string>;
}

const stackedShape = ([first = 1, ...rest]: readonly number[], batch: number): readonly number[] => [
  batch * first,
  ...rest,
];

/** A value of the batch graph. */
interface Held {
  readonly name: string;
  readonly isStacked: boolean;
}

class Stacking {
  readonly backward: Backward;
  readonly batch: number;
  readonly #one: Backward;
  /** By the names of the graph for one unit. */
  readonly held = new Map<string, Held>();
  /** Stacked copies of parameters, and of what depends on parameters alone. */
  readonly own = new Map<string, string>();
  readonly nodes: Node[] = [];
  readonly copying: Node[] = [];
  readonly meetings = new Map<string, string>();

  constructor(one: Model, { batch, samples }: StackUnitsRequest) {
    this.batch = batch;
    this.#one = createBackward(one);
    const inputs = one.graph.inputs.map((input) =>
      samples.has(input.name)
        ? { ...input, shape: stackedShape((input.shape ?? []).map(Number), batch) }
        : input,
    );
    this.backward = createBackward({ ...one, graph: { ...one.graph, inputs, nodes: [], outputs: [] } });
    for (const { name } of [...one.graph.inputs, ...one.graph.initializers])
      this.held.set(name, { name, isStacked: samples.has(name) });
  }

  shapeOf(node: Node, value: string): readonly number[] {
    const shape = value === '' ? [] : this.#one.shapeOf(value);
    if (areNumbers(shape)) return shape;
    throw notByUnit(node, `expected a known shape of ${value}, got [${shape}]`);
  }

  /** One copy for each unit of a value that all share. */
  repeat(name: string, shape: readonly number[], into: Node[]): string {
    const target = this.backward.graph.int64s([this.batch, ...shape]);
    return this.#add('Expand', [name, target], 1, {}, '', into)[0] as string;
  }

  reshape(name: string, shape: readonly number[], into: Node[]): string {
    if (this.backward.shapeOf(name).join() === shape.join()) return name;
    return this.#add('Reshape', [name, this.backward.graph.int64s(shape)], 1, {}, '', into)[0] as string;
  }

  #add(
    operator: string,
    inputs: readonly string[],
    outputs: number,
    attributes: Node['attributes'],
    domain: string,
    into: Node[],
  ): readonly string[] {
    const stems = Array.from({ length: outputs }, () => `units.${operator}`);
    const names = this.backward.graph.nodes(operator, inputs, stems, attributes, domain);
    into.push(this.backward.producerOf(names[0] as string) as Node);
    return names;
  }

  /** Adds what the node is over the batch; `heldBy` tells which values it reads. */
  #stack(node: Node, heldBy: (value: string) => Held, into: Node[]): readonly string[] {
    const { batch, backward } = this;
    const heldAt = (index: number): Held => heldBy(node.inputs[index] ?? '');
    const shape = (index: number): readonly number[] => this.shapeOf(node, node.inputs[index] ?? '');
    const wide = (index: number, rank: number): readonly number[] => {
      const own = shape(index);
      return [batch, ...Array.from({ length: Math.max(0, rank - own.length) }, () => 1), ...own];
    };
    const context: StackingContext = {
      node,
      batch,
      backward,
      shape,
      op: (operator, inputs, attributes = {}, domain = '') =>
        this.#add(operator, inputs, 1, attributes, domain, into)[0] as string,
      again: (inputs, attributes = {}) =>
        this.#add(
          node.operator,
          inputs,
          node.outputs.length,
          { ...node.attributes, ...attributes },
          node.domain,
          into,
        ),
      indices: [...node.inputs.keys()],
      has: (index) => (node.inputs[index] ?? '') !== '',
      isStacked: (index) => heldAt(index).isStacked,
      outputShape: (index) => this.shapeOf(node, node.outputs[index] ?? ''),
      input: (index) => heldAt(index).name,
      apart: (index, rank = 0) =>
        heldAt(index).isStacked
          ? this.reshape(heldAt(index).name, wide(index, rank), into)
          : heldAt(index).name,
      repeated: (index, rank = 0) => {
        const { name, isStacked } = heldAt(index);
        return this.reshape(
          isStacked ? name : this.repeat(name, shape(index), into),
          wide(index, rank),
          into,
        );
      },
      stacked: (index) => {
        const { name, isStacked } = heldAt(index);
        if (isStacked) return name;
        return this.reshape(this.repeat(name, shape(index), into), stackedShape(shape(index), batch), into);
      },
    };
    const key = operatorKey(node);
    const rule = Object.hasOwn(stackingRules, key) ? stackingRules[key] : undefined;
    const outputs = subgraphsOf(node).length === 0 ? rule?.(context) : undefined;
    if (!outputs)
      throw notByUnit(node, 'expected an operator that is known to keep the samples of a batch apart');
    return outputs.map((output, index) => {
      const name = node.outputs[index] ?? '';
      return name === '' ? '' : this.reshape(output, stackedShape(this.shapeOf(node, name), batch), into);
    });
  }

  #heldBy = (value: string): Held => this.held.get(value) ?? { name: value, isStacked: false };

  /** What all units share stays as it was. */
  #keep(node: Node): void {
    // For a batch they would be drawn once, or in an order that depends on the batch.
    if (randomOperators.has(node.operator))
      throw notByUnit(node, 'expected no values that are drawn at random in the graph');
    const renamed = renameValues({ ...node, outputs: [] }, (value) => this.#heldBy(value).name);
    const names = this.backward.graph.nodes(
      node.operator,
      renamed.inputs,
      node.outputs,
      renamed.attributes,
      node.domain,
    );
    node.outputs.forEach((output, index) => {
      if (output !== '') this.held.set(output, { name: names[index] as string, isStacked: false });
    });
  }

  add(node: Node): void {
    const used = dependenciesOf(node);
    const isStacked = used.some((value) => this.#heldBy(value).isStacked);
    if (isStacked) {
      const outputs = this.#stack(node, this.#heldBy, this.nodes);
      node.outputs.forEach((output, index) => {
        const name = outputs[index];
        if (output !== '' && name) this.held.set(output, { name, isStacked: true });
      });
    } else this.#keep(node);
    if (withoutGradient.has(node.operator) || !used.some((value) => this.own.has(value))) return;
    const heldBy = (value: string): Held => {
      const own = this.own.get(value);
      return own === undefined ? this.#heldBy(value) : { name: own, isStacked: true };
    };
    const copies = this.#stack(node, heldBy, this.copying);
    node.outputs.forEach((output, index) => {
      const copy = copies[index];
      if (output === '' || !copy) return;
      if (isStacked) this.meetings.set(this.#heldBy(output).name, copy);
      else this.own.set(output, copy);
    });
  }
}

/** Throws `AutodiffError` `not-by-unit` for the first node that does not keep units apart. */
export function stackUnits(one: Model, request: StackUnitsRequest): StackedUnits {
  const stacking = new Stacking(one, request);
  const { backward, held, own, batch } = stacking;
  const copies = new Map(
    request.parameters.map((parameter): [string, string] => {
      const shape = backward.shapeOf(parameter).map(Number);
      const copy = stacking.reshape(stacking.repeat(parameter, shape, []), stackedShape(shape, batch), []);
      return [parameter, copy];
    }),
  );
  for (const [parameter, copy] of copies) own.set(parameter, copy);
  for (const node of one.graph.nodes) stacking.add(node);
  const losses = held.get(request.loss);
  if (!losses?.isStacked)
    throw new AutodiffError(`loss ${request.loss}: expected a value that depends on samples`, {
      code: 'not-by-unit',
      loss: request.loss,
    });
  const { nodes, copying, meetings } = stacking;
  return { backward, losses: losses.name, nodes, meetings, copying, copies };
}

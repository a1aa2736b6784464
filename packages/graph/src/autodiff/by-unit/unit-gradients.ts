import type { Model } from '../../onnx/model.ts';
import { renameValues } from '../../onnx/subgraphs.ts';
import { type Backward, createBackward } from '../backward.ts';
import type { Lowerings } from '../lowerings/lowering.ts';
import { lowerings } from '../lowerings/table.ts';
import { lowerOperators } from '../passes/lower-operators.ts';
import { type DifferentiateRequest, requireGradients } from '../request.ts';
import { appendGradients } from '../reverse.ts';
import { gradientRules } from '../rules/table.ts';
import { factoredGradients, factoredParameters } from './factored-gradients.ts';
import { type GradientPart, gradientRows } from './gradient-parts.ts';
import { type StackUnitsRequest, stackUnits } from './stack-units.ts';
import { stackingRules } from './stacking/table.ts';

/** A graph with the gradient of each unit's loss. */
export interface UnitGradients {
  /** To go on with. */
  readonly backward: Backward;
  /** The value with the loss of each unit: [batch]. */
  readonly losses: string;
  /** All parameters together. */
  readonly parts: readonly GradientPart[];
  /** To be applied to the model when all is added. */
  finish(model: Model): Model;
}

/** A batch of one unit needs nothing but the ordinary gradient, whatever its graph does. */
export function gradientsOfOne(forward: Model, request: DifferentiateRequest): UnitGradients {
  const renamed = 'unit:loss';
  const rename = (value: string): string => (value === request.loss ? renamed : value);
  const nodes = forward.graph.nodes.map((node) => renameValues(node, rename));
  const backward = createBackward({ ...forward, graph: { ...forward.graph, nodes, outputs: [] } });
  const { parameters } = request;
  const rules = { ...gradientRules, ...request.rules };
  const seeds = new Map([[renamed, backward.number(1, renamed)]]);
  const gradients = appendGradients(backward, { nodes, seeds, sources: parameters, rules });
  const found = requireGradients(parameters, request, (parameter) => gradients.get(parameter));
  return {
    backward,
    losses: backward.op('Reshape', [renamed, backward.graph.int64s([1])]),
    parts: [gradientRows(backward, 1, found)],
    finish: (model) => model,
  };
}

/** What a model's frozen part keeps as one operator is taken apart unless it can be stacked as it is. */
const unstacked: Lowerings = Object.fromEntries(
  Object.entries(lowerings).filter(([operator]) => !Object.hasOwn(stackingRules, operator)),
);

/**
 * One pass brings the gradients of all losses to where samples and parameters meet. From there, each unit's copy of a
 * small parameter gets its own. What gradient rules read of the nodes with copies is what the nodes without have, too.
 * Large matrices have no copies.
 */
export function gradientsOfMany(
  canonical: Model,
  request: DifferentiateRequest,
  { batch, samples }: Pick<StackUnitsRequest, 'batch' | 'samples'>,
): UnitGradients {
  const { loss } = request;
  const rules = { ...gradientRules, ...request.rules };
  const forward = lowerOperators(canonical, [...samples], unstacked);
  const factored = factoredParameters(forward, samples, request.parameters);
  const parameters = request.parameters.filter((parameter) => !factored.has(parameter));
  const stacked = stackUnits(forward, { batch, samples, loss, parameters });
  const { backward, losses, nodes, meetings, copying, copies } = stacked;
  const ones = backward.expandLike(backward.number(1, losses), losses);
  const readers = nodes.filter(({ inputs }) => inputs.some((input) => factored.has(input)));
  const sources = new Set([...meetings.keys(), ...readers.flatMap(({ outputs }) => outputs)]);
  const seeds = new Map([[losses, ones]]);
  const atMeetings = appendGradients(backward, { nodes, seeds, sources: [...sources], rules });
  const atCopies = [...meetings].flatMap(([value, copy]): [string, string][] => {
    const gradient = atMeetings.get(value);
    return gradient === undefined ? [] : [[copy, gradient]];
  });
  const gradients = appendGradients(backward, {
    nodes: copying,
    seeds: new Map(atCopies),
    sources: [...copies.values()],
    rules,
  });
  const ofCopies = requireGradients(parameters, request, (parameter) =>
    gradients.get(copies.get(parameter) ?? ''),
  );
  const hasGradient = (parameter: string): boolean =>
    readers.some(({ inputs, outputs }) => inputs.includes(parameter) && atMeetings.has(outputs[0] ?? ''));
  requireGradients([...factored], request, (parameter) => (hasGradient(parameter) ? parameter : undefined));
  const ofFactored = { nodes: readers, gradients: atMeetings, parameters: factored, rules };
  const originals = new Map([...meetings].map(([value, copy]) => [copy, value]));
  return {
    backward,
    losses,
    parts: [gradientRows(backward, batch, ofCopies), factoredGradients(backward, batch, ofFactored)],
    finish: (model) => {
      const read = model.graph.nodes.map((node) => ({
        ...renameValues(node, (value) => originals.get(value) ?? value),
        outputs: node.outputs,
      }));
      return { ...model, graph: { ...model.graph, nodes: read } };
    },
  };
}

import type { Model } from '../onnx/model.ts';
import { allNames } from '../onnx/subgraphs.ts';
import { AutodiffError, badRequest } from './errors.ts';
import type { GradientRules } from './rules/rule.ts';

/** What to differentiate: a scalar value by float inputs or initializers of the graph. */
export interface DifferentiateRequest {
  readonly loss: string;
  readonly parameters: readonly string[];
  /** Rules in addition to, or instead of, the table's. */
  readonly rules?: GradientRules;
  /**
   * What the backward part keeps of the forward part, and does not compute again: `everything`; what is `costly` to
   * compute again (default); or what crosses `cuts` between segments (activation checkpointing).
   */
  readonly hold?: 'everything' | 'costly' | 'cuts';
  /** With `costly`: what is held may take so many bytes before anything is computed again. None unless given. */
  readonly heldBytesMax?: number;
}

/** The output that holds a parameter's gradient. */
export const gradientName = (parameter: string): string => `gradient:${parameter}`;

const isFloat = (type: string): boolean => type === 'float32' || type === 'float64';

/** Throws `AutodiffError` `bad-request` unless the loss and the parameters are values that a gradient exists for. */
export function checkRequest(model: Model, { loss, parameters }: DifferentiateRequest): void {
  const bad = (message: string): never => {
    throw badRequest(message, { loss, parameters });
  };
  if (!model.graph.nodes.some((node) => node.outputs.includes(loss)))
    bad(`loss ${loss}: expected a value that a node gives`);
  const given = new Map(
    [...model.graph.inputs, ...model.graph.initializers].map(({ name, type }) => [name, type]),
  );
  for (const parameter of parameters) {
    const type = given.get(parameter);
    if (type === undefined || !isFloat(type))
      bad(
        `parameter ${parameter}: expected an input or initializer of float32 or float64, ` +
          `got ${type ?? 'no such value'}`,
      );
  }
  if (new Set(parameters).size !== parameters.length) bad('parameters: expected each name once');
  const names = allNames(model.graph);
  const taken = parameters.map(gradientName).find((name) => names.has(name));
  if (taken !== undefined)
    bad(`expected the name ${taken} to be free for a gradient, got a value of that name`);
}

/** The gradient that each parameter must have. Throws `AutodiffError` `no-path`. */
export const requireGradients = (
  parameters: readonly string[],
  { loss }: DifferentiateRequest,
  gradientOf: (parameter: string) => string | undefined,
): ReadonlyMap<string, string> =>
  new Map(
    parameters.map((parameter) => {
      const gradient = gradientOf(parameter);
      if (gradient !== undefined) return [parameter, gradient];
      throw new AutodiffError(`Cannot train ${parameter}: the loss ${loss} does not depend on it.`, {
        code: 'no-path',
        parameter,
        loss,
      });
    }),
  );

import { inferNode, inferShapes, type KnownValue } from '../../onnx/infer-shapes.ts';
import type { Dimension, Model, ValueInfo } from '../../onnx/model.ts';
import { parametersKey, parametersOf } from '../../onnx/parameters.ts';
import { AutodiffError } from '../errors.ts';
import { frozenOf } from '../frozen/frozen-weights.ts';
import { noiseOf } from '../passes/mask-dropout.ts';
import { dependenciesOf } from '../reverse.ts';
import { forUnits, notByUnit } from './not-by-unit.ts';
import type { ByUnitRequest } from './request.ts';

/** A model with the sizes of a single unit. */
export interface OneUnit {
  readonly model: Model;
  readonly batch: number;
  /** Inputs that differ from unit to unit: all that are no weights. */
  readonly samples: ReadonlySet<string>;
}

function weightsOf(model: Model, { parameters }: ByUnitRequest): ReadonlySet<string> {
  const declared = model.metadata[parametersKey] === undefined ? [] : parametersOf(model);
  const lists = [frozenOf(model), model.graph.initializers, declared];
  return new Set([...parameters, ...lists.flatMap((list) => list.map(({ name }) => name))]);
}

/** The size that the first axes of all inputs have in common. */
function firstAxis(inputs: readonly ValueInfo[]): number {
  const size = inputs[0]?.shape?.[0];
  if (typeof size === 'number' && inputs.every(({ shape }) => shape?.[0] === size)) return size;
  const found = inputs.map(({ name, shape }) => `${name} [${shape ?? 'any shape'}]`).join(', ');
  throw new AutodiffError(
    `expected inputs whose first axis is a batch of one size, got ${found || 'no samples'}`,
    { code: 'not-by-unit', inputs: inputs.map(({ name }) => name) },
  );
}

/** They read nothing of a value but its size. */
const withoutValues: ReadonlySet<string> = new Set(['Shape', 'Size']);

const countOf = (shape: readonly Dimension[] = []): number =>
  shape.reduce<number>((product, size) => product * (typeof size === 'number' ? size : Number.NaN), 1);

/**
 * What is known of one unit's values, masks of dropout among them: they are as large as what one unit drops values of.
 * Throws where a size of the whole batch is a constant of the graph, so that a value has another size than its share.
 */
function valuesOfOne(
  one: Model,
  whole: ReadonlyMap<string, KnownValue>,
  samples: ReadonlySet<string>,
  batch: number,
): ReadonlyMap<string, KnownValue> {
  const { nodes, ...given } = one.graph;
  const known = new Map(inferShapes({ ...one, graph: { ...given, nodes: [], outputs: [] } }));
  const noise = new Set(noiseOf(one).map(({ name }) => name));
  const dependent = new Set(samples);
  for (const node of nodes) {
    const [mask = '', value = ''] = node.inputs;
    const dropped = known.get(value);
    if (node.operator === 'Where' && noise.has(mask) && dropped)
      known.set(mask, { ...dropped, type: 'bool' });
    const found = inferNode(node, known);
    const isDependent =
      !withoutValues.has(node.operator) && dependenciesOf(node).some((name) => dependent.has(name));
    for (const [index, output] of node.outputs.entries()) {
      const one = found[index];
      if (output === '' || !one) continue;
      known.set(output, one);
      if (!isDependent) continue;
      dependent.add(output);
      const [all, share] = [countOf(whole.get(output)?.shape), countOf(one.shape)];
      if (share !== 1 && all !== batch * share && !Number.isNaN(all + share))
        throw notByUnit(
          node,
          `expected ${output} to have an equal share for each sample, got ${all} elements of ${batch} samples and ` +
            `${share} of one: samples are mixed, or their number is a constant of the graph`,
        );
    }
  }
  return known;
}

/**
 * Takes one sample in the place of a batch, unless the sizes are already those of one. Throws `AutodiffError`
 * `not-by-unit` unless all inputs that are no weights have one size as first axis.
 */
export function oneUnit(model: Model, request: ByUnitRequest): OneUnit {
  const { graph } = model;
  const weights = weightsOf(model, request);
  const noise = new Set(noiseOf(model).map(({ name }) => name));
  const samples = new Set(graph.inputs.map(({ name }) => name).filter((name) => !weights.has(name)));
  const size = firstAxis(graph.inputs.filter(({ name }) => samples.has(name) && !noise.has(name)));
  const outputs = graph.outputs.map(({ name, type }) => ({ name, type }));
  const withInputs = (inputs: readonly ValueInfo[]): Model => ({
    ...model,
    graph: { ...graph, inputs, outputs },
  });
  if (request.batch !== undefined) {
    if (size === 1) return { model: withInputs(graph.inputs), batch: request.batch, samples };
    throw new AutodiffError(
      `expected the sizes of one sample beside \`batch\`, got a first axis of ${size}`,
      {
        code: 'bad-request',
        size,
      },
    );
  }
  const isSample = (name: string): boolean => samples.has(name) && !noise.has(name);
  const single = withInputs(
    graph.inputs.map((input) =>
      isSample(input.name) ? { ...input, shape: [1, ...(input.shape ?? []).slice(1)] } : input,
    ),
  );
  const known = forUnits(() => valuesOfOne(single, inferShapes(model), samples, size));
  const inputs = single.graph.inputs.map((input): ValueInfo => {
    const shape = noise.has(input.name) ? known.get(input.name)?.shape : undefined;
    return shape ? { ...input, shape } : input;
  });
  return { model: withInputs(inputs), batch: size, samples };
}

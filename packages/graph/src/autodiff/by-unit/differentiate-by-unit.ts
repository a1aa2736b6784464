/**
 * Gradients for differentially private training (Abadi et al. 2016): each sample's gradient is clipped before they are
 * added up. The model has the sizes of one sample, so that its loss is that of a sample alone. Its canonical form is
 * stacked for the whole batch (`stack-units.ts`), and one backward pass gives each unit's gradient (`unit-gradients.ts`).
 * Here they are measured, clipped and summed.
 */

import { int, type Model } from '../../onnx/model.ts';
import { parametersKey, parametersOf } from '../../onnx/parameters.ts';
import type { Backward } from '../backward.ts';
import { canonicalForm } from '../canonical-form.ts';
import { AutodiffError, badRequest } from '../errors.ts';
import { frozenOf } from '../frozen/frozen-weights.ts';
import { gradientOutputs, outputGradients } from '../output-gradients.ts';
import { noiseOf } from '../passes/mask-dropout.ts';
import { checkRequest, type DifferentiateRequest } from '../request.ts';
import { forUnits } from './not-by-unit.ts';
import { gradientsOfMany, gradientsOfOne } from './unit-gradients.ts';
import { unitNorms } from './unit-norms.ts';

/** What to differentiate by what, sample by sample. */
export interface ByUnitRequest extends DifferentiateRequest {
  /** A sample's gradient by all parameters together is not longer than this when it is added. */
  readonly clipNorm: number;
  /** How many samples the new graph takes at once. */
  readonly batch: number;
}

/** The inputs that differ from unit to unit: all that are no weights. Throws unless they have the sizes of one sample. */
function samplesOf(model: Model, parameters: readonly string[]): ReadonlySet<string> {
  const declared = model.metadata[parametersKey] === undefined ? [] : parametersOf(model);
  const listed = [...frozenOf(model), ...model.graph.initializers, ...declared];
  const weights = new Set([...parameters, ...listed.map(({ name }) => name)]);
  const noise = new Set(noiseOf(model).map(({ name }) => name));
  const samples = model.graph.inputs.filter(({ name }) => !weights.has(name));
  const data = samples.filter(({ name }) => !noise.has(name));
  const size = data[0]?.shape?.[0];
  if (typeof size !== 'number' || data.some(({ shape }) => shape?.[0] !== size)) {
    const found = data.map(({ name, shape }) => `${name} [${shape ?? 'any shape'}]`).join(', ');
    throw new AutodiffError(
      `expected inputs whose first axis is a batch of one size, got ${found || 'no samples'}`,
      { code: 'not-by-unit', inputs: data.map(({ name }) => name) },
    );
  }
  if (size !== 1)
    throw badRequest(`expected the sizes of one sample beside \`batch\`, got a first axis of ${size}`, {
      size,
    });
  return new Set(samples.map(({ name }) => name));
}

/** What a unit's gradient is multiplied by so that its norm is at most `clipNorm`: clipNorm / max(clipNorm, norm). */
function clipFactors({ op, graph }: Backward, norms: string, clipNorm: number): string {
  const limit = graph.float32(clipNorm);
  return op('Div', [limit, op('Max', [limit, norms])]);
}

/** The input that says which units count: 1 for a sample, 0 for filler. */
const weightsName = 'unit:weights';
/** The output with the norm of each unit's gradient; 0 for filler. */
const normsName = 'unit:norms';

const largestFloat32 = 3.4028234e38;

/**
 * As `differentiate`, but each sample's gradient is clipped before they are added up. Shapes must be fixed; the first
 * axis of all inputs that are no weights is 1, and becomes the batch. A unit is one sample of it.
 *
 * A further input `unit:weights` (float32 [batch]) is 1 for a unit and 0 for filler, which adds nothing, whatever its
 * values are. Outputs are `loss`, the mean over the units, 0 without any; `gradient:<parameter>`, the sum of the clipped
 * gradients; and `unit:norms` (float32 [batch]), how long each gradient was. A unit whose norm is not finite adds
 * nothing.
 *
 * Throws `AutodiffError` as `differentiate` does, and `not-by-unit` where a graph or a node of it does not keep the
 * samples apart, or is not known to.
 */
export function differentiateByUnit(model: Model, request: ByUnitRequest): Model {
  checkRequest(model, request);
  const { loss, parameters, clipNorm, batch } = request;
  const samples = samplesOf(model, parameters);
  const outputs = model.graph.outputs.map(({ name, type }) => ({ name, type }));
  const forward = canonicalForm({ ...model, graph: { ...model.graph, outputs } }, request);
  const { backward, losses, parts, finish } =
    batch === 1
      ? gradientsOfOne(forward, request)
      : forUnits(() => gradientsOfMany(forward, request, { batch, samples }));
  const { graph, op } = backward;

  const weights = graph.input(weightsName, 'float32', [batch]);
  const counts = op('Greater', [weights, graph.float32(0)]);
  const zero = graph.float32(0);
  const norms = op('Where', [counts, unitNorms(backward, parts), zero]);
  const usable = op('And', [counts, op('LessOrEqual', [norms, graph.float32(largestFloat32)])]);
  const factors = op('Where', [usable, op('Mul', [weights, clipFactors(backward, norms, clipNorm)]), zero]);
  const sums = new Map(parts.flatMap((part) => [...part.sum({ factors, usable })]));

  const whole = { keepdims: int(0) } as const;
  const total = op('ReduceSum', [op('Where', [counts, op('Mul', [weights, losses]), zero])], whole);
  const weight = op('ReduceSum', [weights], whole);
  const count = op('Where', [op('Greater', [weight, zero]), weight, graph.float32(1)]);
  graph.output(graph.node('Div', [total, count], {}, loss), 'float32', []);

  return outputGradients(finish(graph.model()), request, [
    ...gradientOutputs(backward, parameters, sums),
    { value: norms, output: { name: normsName, type: 'float32', shape: [batch] } },
  ]);
}

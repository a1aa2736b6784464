/** Steps of the run's own graph on random samples, which show whether a device is right, and how fast. */

import { createRandom, EngineError, type ParameterLayout } from '@murmuration/base';
import { tablesOf } from '@murmuration/datasets';
import { classesOf } from '@murmuration/graph';
import { isEncoderGraph, isSpeechGraph } from '@murmuration/models';
import { comparedSteps, deviceErrorMax, passTokensMax, timedSteps, trialTokensMin } from '../defaults.ts';
import type { PackedModel } from '../graph/packed-model.ts';
import type { RunModel } from '../graph/run-model.ts';
import type { Optimizer } from '../optimizers/optimizer.ts';
import type { Learner } from '../steps/learner.ts';

interface CheckInit {
  readonly runModel: RunModel;
  readonly packed?: PackedModel | undefined;
  /** Fresh before a check, and after it. */
  readonly optimizer: Optimizer;
}

/** Small parameters of either sign; running statistics are 1, so that a variance is none that cannot be. */
function fillParameters(parameters: Float32Array, { averages }: RunModel): void {
  const random = createRandom('trial');
  for (let i = 0; i < parameters.length; i++) parameters[i] = (random.unit() - 0.5) / 4;
  for (const { start, end } of averages) parameters.fill(1, start, end);
}

/**
 * Numbers between −1 and 1, and random tokens and classes: among equal tokens attention has no effect. Other integers
 * stay 0. Texts that are trimmed fill about one pass together, and begin with a prompt that is not learned.
 */
function fillInputs({ inputs }: Learner, { runModel, packed }: CheckInit, step: number): void {
  const random = createRandom(`trial ${step}`);
  const [tables, classes] = [tablesOf(runModel), classesOf(runModel.model)];
  for (const [name, { data }] of Object.entries(inputs)) {
    const count = (name === 'targets' ? classes?.count : tables.get(name)?.rows) ?? 1;
    for (let i = 0; i < data.length; i++)
      if (data instanceof Float32Array) data[i] = 2 * random.unit() - 1;
      else data[i] = data instanceof BigInt64Array ? BigInt(random.below(count)) : random.below(count);
  }
  const mask = isSpeechGraph(runModel.model)
    ? inputs.spans
    : isEncoderGraph(runModel.model) && inputs.attention_mask;
  const padded = mask || (packed && inputs.targets);
  if (!padded) return;
  const [rows = 1, context = 1] = padded.shape;
  for (let row = 0; row < rows; row++) {
    const values = (padded.data as BigInt64Array).subarray(row * context, (row + 1) * context);
    const longest = Math.min(context, Math.max(trialTokensMin, passTokensMax / rows));
    const length = Math.ceil(longest * (1 - random.unit() / 4));
    if (!packed) values.fill(0n).fill(1n, 0, length);
    else values.fill(BigInt(packed.ignored), length).fill(BigInt(packed.ignored), 0, Math.floor(length / 2));
  }
}

function forgetSteps(learner: Learner, optimizer: Optimizer): void {
  optimizer.step = 0;
  for (const state of Object.values(optimizer.states)) state.fill(0);
  learner.push('all');
}

const normOf = (values: Float32Array): number =>
  Math.sqrt(values.reduce((sum, value) => sum + value * value, 0));

/**
 * The tensor of a gradient that is furthest from what is right, and its error as a share of its norm. What is near zero
 * beside the largest tensor is measured by a hundredth of that: exact arithmetic may give zero there.
 */
function worstTensor(
  values: Float32Array,
  expected: Float32Array,
  { slots }: ParameterLayout,
): { readonly name: string; readonly error: number } {
  const tensors = slots.map(({ name, offset, length }) => {
    const right = expected.subarray(offset, offset + length);
    const difference = right.map((value, index) => value - (values[offset + index] as number));
    return { name, norm: normOf(right), difference: normOf(difference) };
  });
  const largest = Math.max(...tensors.map(({ norm }) => norm));
  const errors = tensors.map(({ name, norm, difference }) => ({
    name,
    error: difference / Math.max(norm, largest / 100),
  }));
  const [worst] = errors.toSorted((left, right) => (left.error <= right.error ? 1 : -1));
  return errors.find(({ error }) => Number.isNaN(error)) ?? (worst as (typeof errors)[number]);
}

/**
 * Takes a few steps by arbitrary values on both, and forgets them. Throws `EngineError` `device-failed` when the
 * gradients differ: kernels of a device can be wrong without a word, some only from the second run on, when their
 * buffers have been used before.
 */
export async function compareLearners(learner: Learner, host: Learner, init: CheckInit): Promise<void> {
  const { optimizer, runModel } = init;
  fillParameters(optimizer.parameters, runModel);
  const gradient = optimizer.sum ?? optimizer.gradient;
  for (const each of [learner, host]) fillInputs(each, init, 0);
  await host.collect(0);
  const expected = gradient.slice();
  const canTell = Number.isFinite(optimizer.gradientNorm());
  optimizer.discard();
  for (let step = 0; step < comparedSteps; step++) {
    fillParameters(optimizer.parameters, runModel);
    learner.push(step === 0 ? 'all' : 'parameters');
    await learner.collect(0);
    await learner.pull('all');
    const { name, error } = worstTensor(gradient, expected, runModel.layout);
    if (canTell && !(error <= deviceErrorMax))
      throw new EngineError(
        `the gradient of ${name} on the device differs from the CPU's (relative error ${error.toPrecision(2)})`,
        { code: 'device-failed', error, parameter: name },
      );
    await learner.update(0, await learner.gradientNorm());
  }
  forgetSteps(learner, optimizer);
}

/** Mean milliseconds of a few steps after the first. Their samples differ in length: a driver may compile for each anew. */
export async function timeSteps(learner: Learner, init: CheckInit): Promise<number> {
  let sumMs = 0;
  for (let step = 0; step <= timedSteps; step++) {
    fillInputs(learner, init, step);
    const startedMs = performance.now();
    await learner.collect(step);
    await learner.update(0, await learner.gradientNorm());
    if (step > 0) sumMs += performance.now() - startedMs;
  }
  forgetSteps(learner, init.optimizer);
  return sumMs / timedSteps;
}

/**
 * How a step of the run is made where memory is short. The run says how many samples a step takes, and its peers need
 * not know in how many parts their gradients were computed: the mean over all parts is the same.
 */
import type { RunConfig } from '@murmuration/base';
import { type Inputs, type InputValues, inputsLike, type SampleSource } from '@murmuration/datasets';
import type { RunModel } from '../graph/run-model.ts';

export interface StepParts {
  /** Each micro-batch of the run is computed in so many. */
  readonly parts: number;
  /** Whether activations are computed again in the backward pass. */
  readonly checkpointActivations: boolean;
}

/** Not where statistics are taken over a batch, or the graph is made for one size only. */
function canBeParted({ averages, inputs }: RunModel): boolean {
  const isFixed = inputs.some(({ shape }) => typeof shape?.[0] === 'number');
  return averages.length === 0 && !isFixed;
}

/**
 * The ways to make a step, the fastest and largest one first. Where each sample's gradient is taken by itself, any part of
 * a batch will do.
 */
export function waysToStep(
  runModel: RunModel,
  { batch }: Pick<RunConfig, 'batch'>,
  checkpointActivations: boolean,
  byUnit = false,
): StepParts[] {
  const whole = { parts: 1, checkpointActivations };
  const divisors = Array.from({ length: batch }, (_, index) => index + 1).filter(
    (parts) => batch % parts === 0,
  );
  const smaller = byUnit || canBeParted(runModel) ? divisors : [1];
  const ways = smaller.map((parts) => ({ parts, checkpointActivations: true }));
  return checkpointActivations ? ways : [whole, ...ways];
}

/** Gives the run's batches part by part. A restart begins with the next batch. */
export function partedSource(source: SampleSource, part: Inputs, { parts }: StepParts): SampleSource {
  if (parts === 1) return source;
  const whole = inputsLike(part, parts * (Object.values(part)[0]?.shape[0] ?? 1));
  let given = parts;
  return {
    get position() {
      return source.position;
    },
    grader: () => source.grader?.(),
    async fill(inputs) {
      if (given === parts) {
        await source.fill(whole);
        given = 0;
      }
      for (const [name, { data }] of Object.entries(inputs)) {
        const from = given * data.length;
        const values = (whole[name] as InputValues).data.subarray(from, from + data.length);
        (data as Float32Array).set(values as Float32Array);
      }
      given += 1;
    },
  };
}

/** The run with the same steps, in smaller micro-batches. */
export const partedRun = (run: RunConfig, { parts }: StepParts): RunConfig => ({
  ...run,
  batch: run.batch / parts,
  inner: { ...run.inner, accumulate: run.inner.accumulate * parts },
});

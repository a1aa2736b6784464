import type { Inputs } from '@murmuration/datasets';
import type { TrainingHead } from '@murmuration/delta';
import { readArray } from '@murmuration/trainer';
import type { Elsewhere, Job, Learner, OpenedTrainer } from '@murmuration/training';
import { gradientPieceValues } from './defaults.ts';

/** What to measure, and who gets it. */
interface Measurement {
  readonly samples: AsyncIterator<Inputs, void>;
  /** So many at most. */
  readonly batches: number;
  /** Called once, where there are samples, with a sum that it must not keep. */
  use(gradient: Float32Array): void;
}

/** Gradients of the loss at θ, wherever they are made. */
export interface HeldOutGradients {
  /** One batch: its shapes count. */
  readonly inputs: Inputs;
  measure(measurement: Measurement): Job;
}

/** Puts θ where the learner works, and back again. */
function exchange({ parameters, local }: Pick<TrainingHead<Float32Array>, 'parameters' | 'local'>): void {
  for (let i = 0; i < local.length; i++) {
    const value = local[i] as number;
    local[i] = parameters[i] as number;
    parameters[i] = value;
  }
}

function fill(inputs: Inputs, samples: Inputs): void {
  for (const [name, { data }] of Object.entries(inputs))
    (data as Float32Array).set(samples[name]?.data as Float32Array);
}

function add(sum: Float32Array, gradient: Float32Array): Float32Array {
  for (let i = 0; i < sum.length; i++) sum[i] = (sum[i] as number) + (gradient[i] as number);
  return sum;
}

function addFile(sum: Float32Array, path: string): void {
  const piece = new Float32Array(Math.min(sum.length, gradientPieceValues));
  for (let start = 0; start < sum.length; start += piece.length) {
    const values = piece.subarray(0, sum.length - start);
    readArray(path, values, start * piece.BYTES_PER_ELEMENT);
    add(sum.subarray(start, start + values.length), values);
  }
}

/** By the learner, which sees θ in the place of the local parameters: one batch in each slice. */
export const gradientsOfLearner = (
  { inputs, gradient: differentiate }: Pick<Learner, 'inputs'> & Required<Pick<Learner, 'gradient'>>,
  head: Pick<TrainingHead<Float32Array>, 'parameters' | 'local'>,
): HeldOutGradients => ({
  inputs,
  measure({ samples, batches, use }) {
    let sum: Float32Array | undefined;
    let measured = 0;
    return {
      activity: 'evaluation',
      async slice() {
        const next = await samples.next();
        if (next.done) return true;
        fill(inputs, next.value);
        exchange(head);
        const gradient = await differentiate(measured).finally(() => exchange(head));
        measured++;
        const isLast = measured >= batches;
        // One batch needs no vector of its own.
        const all = sum ? add(sum, gradient) : gradient;
        if (isLast) use(all);
        else sum ??= gradient.slice();
        return isLast;
      },
    };
  },
});

/** By a trainer, between two of its orders. Where it stops meanwhile nothing is measured. */
export const gradientsOfTrainer = (
  { kept, vectors, samples: given, inputs, files }: OpenedTrainer,
  head: Pick<TrainingHead, 'parameters'>,
): HeldOutGradients => ({
  inputs,
  measure({ samples, batches, use }) {
    async function* work(): AsyncGenerator<Elsewhere, void> {
      const waiting = kept.turn(new AbortController().signal);
      yield { until: waiting, isWork: false };
      const turn = await waiting;
      if (!turn) return;
      const sum = new Float32Array(head.parameters.length);
      try {
        vectors.lend(head.parameters);
        for (let measured = 0; measured < batches; measured++) {
          const next = await samples.next();
          if (next.done) return;
          const order = { changed: measured === 0, samples: given.giveThese(next.value) };
          const answer = Promise.allSettled([turn.trainer.gradient(order)]);
          yield { until: answer, isWork: true };
          const [outcome] = await answer;
          if (outcome.status === 'rejected') throw outcome.reason;
          addFile(sum, files.trained);
        }
        use(sum);
      } catch (error) {
        turn.stopped(error);
      } finally {
        turn.end();
      }
    }
    const working = work();
    return {
      activity: 'evaluation',
      async slice() {
        const { done, value } = await working.next();
        return done ? true : value;
      },
    };
  },
});

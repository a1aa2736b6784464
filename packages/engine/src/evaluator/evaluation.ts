import { createHash } from 'node:crypto';
import type { EvaluationBatch, Inputs, MeasuredPart } from '@murmuration/datasets';
import type { Job, RunModel } from '@murmuration/training';
import { type Answers, recallOf } from './answers.ts';
import { joinedTokensMin } from './defaults.ts';
import type { Evaluation } from './evaluator.ts';
import type { HeldParameters } from './held-parameters.ts';
import type { SampleLoss } from './local-models.ts';

/** Returns the mean loss of a batch. */
export interface LossProgram {
  run(parameters: Float32Array, inputs: Inputs, groups?: EvaluationBatch['groups']): Promise<Float32Array>;
}

/** The batch size of a graph that takes no other. */
export const fixedBatch = ({ inputs }: RunModel): number | undefined =>
  inputs.map(({ shape }) => shape?.[0]).find((size) => typeof size === 'number');

/** The mean loss of samples, one batch per slice. */
export function createEvaluation(init: {
  readonly program: LossProgram;
  onBatch?(batch: EvaluationBatch): void;
  /** For each batch that is not joined with others. */
  readonly onLoss?: ((loss: SampleLoss) => void) | undefined;
  /** In its place, for a quiz. */
  readonly answer?: ((inputs: Inputs) => Promise<Answers>) | undefined;
  /** With sequence packing, short batches of text wait for more. */
  readonly join?: ((batches: readonly Inputs[]) => Inputs) | undefined;
  readonly parameters: HeldParameters;
  readonly batches: Iterator<EvaluationBatch> | AsyncIterator<EvaluationBatch>;
  readonly part: MeasuredPart;
  /** Of tokens the loss is in nats. */
  readonly unit: Evaluation['unit'];
}): Job & { result(): Evaluation } {
  const { program, parameters, batches, part, unit } = init;
  let sum = 0;
  let weights = 0;
  let bytes = 0;
  const hash = createHash('sha256');
  const quizzed: Answers[] = [];
  async function summedLoss({ inputs, weight, isQuiz, groups }: EvaluationBatch): Promise<number> {
    const answers = isQuiz && (await init.answer?.(inputs));
    if (!answers) return weight * ((await program.run(parameters.values, inputs, groups))[0] as number);
    quizzed.push(answers);
    return answers.flat().reduce((all, { loss }) => all + loss, 0);
  }
  const waiting: EvaluationBatch[] = [];
  const totalOf = (size: (batch: EvaluationBatch) => number): number =>
    waiting.reduce((total, batch) => total + size(batch), 0);
  async function flush(): Promise<true> {
    const inputs = waiting.length > 0 && init.join?.(waiting.map((batch) => batch.inputs));
    if (inputs) sum += await summedLoss({ inputs, weight: totalOf(({ weight }) => weight), bytes: 0 });
    waiting.length = 0;
    return true;
  }
  return {
    activity: 'evaluation',
    async slice() {
      const next = await batches.next();
      if (next.done) return flush();
      const { inputs, weight } = next.value;
      for (const { data } of Object.values(inputs))
        hash.update(new Uint8Array(data.buffer, data.byteOffset, data.byteLength));
      init.onBatch?.(next.value);
      if (init.join && !next.value.isQuiz) waiting.push(next.value);
      else {
        const nats = await summedLoss(next.value);
        sum += nats;
        init.onLoss?.({ nats, size: unit === 'tokens' ? next.value.bytes : weight });
      }
      if (totalOf((batch) => batch.inputs.tokens?.data.length ?? 0) >= joinedTokensMin) await flush();
      weights += weight;
      bytes += next.value.bytes;
      return false;
    },
    result: () => ({
      loss: sum / weights,
      bitsPerByte: unit === 'tokens' ? sum / Math.LN2 / bytes : undefined,
      bytes,
      part,
      measured: weights,
      unit,
      ...(quizzed.length > 0 && { recall: recallOf(quizzed.flat()) }),
      digest: hash.copy().digest('hex'),
    }),
  };
}

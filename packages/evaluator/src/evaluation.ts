import { createHash } from 'node:crypto';
import type { EvaluationBatch, MeasuredPart } from '@murmuration/datasets';
import type { ForwardProgram, Job } from '@murmuration/training';
import type { Evaluation } from './evaluator.ts';
import type { HeldParameters } from './held-parameters.ts';

/** The mean loss of samples, one batch per slice. */
export function createEvaluation(init: {
  readonly program: ForwardProgram;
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
  return {
    activity: 'evaluation',
    async slice() {
      const next = await batches.next();
      if (next.done) return true;
      const { inputs, weight } = next.value;
      for (const { data } of Object.values(inputs))
        hash.update(new Uint8Array(data.buffer, data.byteOffset, data.byteLength));
      const [loss] = await program.run(parameters.values, inputs);
      sum += (loss as number) * weight;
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
      digest: hash.copy().digest('hex'),
    }),
  };
}

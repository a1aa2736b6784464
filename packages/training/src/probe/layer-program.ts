/** Steps of a run in which only the output layer trains. They reuse the frozen encoder's features, and so take moments. */
import { createPermutation, type ProbeSettings } from '@murmuration/base';
import type { TrainingProgram } from '../graph/program.ts';
import type { Optimizer } from '../optimizers/optimizer.ts';
import { errorsOf, finish, type ProbeRecord, type RecordReader } from './records.ts';
import { logitsOf } from './validation.ts';

interface LayerProgramInit {
  readonly probe: ProbeSettings;
  readonly records: RecordReader;
  readonly optimizer: Pick<Optimizer, 'parameters' | 'gradient'>;
  readonly batch: number;
  readonly seed: string;
}

/** Of the true classes, from `errorsOf`: summed for a softmax, and averaged over sigmoids. */
function lossOf(errors: readonly number[], { labels }: ProbeRecord, { multiple }: ProbeSettings): number {
  const counted = multiple ? errors : labels.map((label) => errors[label] as number);
  return (
    counted.reduce((sum, error) => sum - Math.log(Math.max(Number.EPSILON, 1 - Math.abs(error))), 0) /
    counted.length
  );
}

export function createLayerProgram({
  probe,
  records,
  optimizer,
  batch,
  seed,
}: LayerProgramInit): TrainingProgram {
  const { parameters, gradient } = optimizer;
  const scale = 1 / (batch * (probe.multiple ? probe.classes : 1));
  return {
    inputs: {},
    async run(counter) {
      const all = await finish(records.frozen('training'));
      let loss = 0;
      gradient.fill(0, 0, probe.state);
      for (let at = counter * batch; at < (counter + 1) * batch; at++) {
        const order = createPermutation(all.length, `${seed}/${Math.floor(at / all.length)}`);
        const record = all[order(at % all.length)] as ProbeRecord;
        const errors = errorsOf(logitsOf(record, parameters, probe), record.labels, probe);
        loss += lossOf(errors, record, probe) / batch;
        for (const [label, error] of errors.entries()) {
          const row = gradient.subarray(probe.weight + label * probe.width);
          for (let i = 0; i < probe.width; i++)
            (row[i] as number) += scale * error * (record.features[i] as number);
          (gradient[probe.bias + label] as number) += scale * error;
        }
      }
      return loss;
    },
  };
}

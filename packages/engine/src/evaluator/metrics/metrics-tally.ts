import {
  classNamesOf,
  isMultiLabel,
  type SampleSettings,
  type TaskTraits,
  taskTraitsOf,
} from '@murmuration/base';
import type { EvaluationBatch, Inputs, InputValues } from '@murmuration/datasets';
import type { RunModel } from '@murmuration/training';
import { ClassificationTally } from './classification-tally.ts';
import type { Classification, MultiLabel, Regression } from './metrics.ts';
import { MultiLabelTally } from './multi-label-tally.ts';
import { type PredictionHead, predictionHeadOf } from './prediction-head.ts';
import { RegressionTally } from './regression-tally.ts';
import { type Survival, SurvivalTally } from './survival-tally.ts';

/** What is measured beside the loss. All are absent for other models, and if a prediction is not finite. */
export interface Metrics {
  readonly classification?: Classification;
  readonly multiLabel?: MultiLabel;
  readonly regression?: Regression;
  readonly survival?: Survival;
}

/** Collects the predictions of one evaluation, batch by batch. */
export interface MetricsTally {
  add(predictions: Float32Array, inputs: Inputs, groups: EvaluationBatch['groups']): void;
  metrics(): Metrics;
}

/** Whether the loss's `mask`, if it has one, lets a target count. */
function unmaskedIn({ mask }: Inputs, targets: InputValues): (index: number) => boolean {
  const isOfTargets = mask?.type === 'float32' && `${mask.shape}` === `${targets.shape}`;
  return (index) => !isOfTargets || mask.data[index] !== 0;
}

function tallyClasses(head: PredictionHead, data: SampleSettings): MetricsTally {
  let tally: ClassificationTally | undefined;
  const namesOf = (count: number): readonly string[] => {
    const names = classNamesOf(data);
    return names?.length === count ? names : Array.from({ length: count }, (_, index) => String(index));
  };
  return {
    add(predictions, inputs, groups) {
      const targets = inputs[head.targets] as InputValues;
      const isUnmasked = unmaskedIn(inputs, targets);
      const isBce = head.loss === 'bce';
      const classes = isBce ? 2 : predictions.length / targets.data.length;
      if (classes < 2) return;
      tally ??= new ClassificationTally(namesOf(classes));
      for (const [row, value] of targets.data.entries()) {
        const target = isBce ? Math.round(Number(value)) : Number(value);
        if (!isUnmasked(row) || target === head.ignore || !(target >= 0 && target < classes)) continue;
        const logits = isBce
          ? Float32Array.of(0, predictions[row] as number)
          : predictions.subarray(row * classes, (row + 1) * classes);
        tally.add(logits, target, groups?.[row]);
      }
    },
    metrics() {
      const classification = tally?.result();
      return classification ? { classification } : {};
    },
  };
}

function tallyLabels(head: PredictionHead, data: SampleSettings): MetricsTally {
  const names = classNamesOf(data) ?? [];
  const tally = new MultiLabelTally(names);
  return {
    add(predictions, inputs, groups) {
      const targets = inputs[head.targets]?.data as Float32Array;
      for (let row = 0; row * names.length < targets.length; row++) {
        const range = [row * names.length, (row + 1) * names.length] as const;
        tally.add(predictions.subarray(...range), targets.subarray(...range), groups?.[row]);
      }
    },
    metrics() {
      const multiLabel = tally.result();
      return multiLabel ? { multiLabel } : {};
    },
  };
}

function tallyNumbers(head: PredictionHead, data: SampleSettings): MetricsTally {
  const tally = new RegressionTally();
  const { center, scale } =
    data.kind === 'table' && 'scale' in data.label ? data.label : { center: 0, scale: 1 };
  const unscaled = (value: number): number => center + scale * value;
  return {
    add(predictions, inputs, groups) {
      const targets = inputs[head.targets] as InputValues;
      if (predictions.length !== targets.data.length) return;
      const isUnmasked = unmaskedIn(inputs, targets);
      const outputs = targets.shape[1] ?? 1;
      for (const [index, target] of targets.data.entries())
        if (isUnmasked(index))
          tally.add(
            index % outputs,
            unscaled(predictions[index] as number),
            unscaled(Number(target)),
            groups?.[index],
          );
    },
    metrics() {
      const regression = tally.result();
      return regression ? { regression } : {};
    },
  };
}

/** How a model is measured. */
interface Measure {
  /** The value of the graph that the tally gets. */
  readonly predictions: string;
  createTally(): MetricsTally;
}

const measures: Readonly<
  Record<TaskTraits['metrics'], (runModel: RunModel, data: SampleSettings) => Measure | undefined>
> = {
  none: () => undefined,
  predictions({ model, inputs }, data) {
    const head = predictionHeadOf(model, inputs, isMultiLabel(data));
    const tally = head?.loss === 'mse' ? tallyNumbers : isMultiLabel(data) ? tallyLabels : tallyClasses;
    return head && { predictions: head.predictions, createTally: () => tally(head, data) };
  },
  survival(_, data) {
    const settings = data.kind === 'table' ? data.survival : undefined;
    return settings && { predictions: 'logits', createTally: () => new SurvivalTally(settings) };
  },
};

/** `undefined` for a model that has only a loss. */
export const measureOf = (runModel: RunModel, data: SampleSettings): Measure | undefined =>
  measures[taskTraitsOf(data).metrics](runModel, data);

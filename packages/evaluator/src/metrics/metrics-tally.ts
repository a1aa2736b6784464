import { classNamesOf, type SampleSettings } from '@murmuration/base';
import type { Inputs, InputValues } from '@murmuration/datasets';
import { ClassificationTally } from './classification-tally.ts';
import type { Metrics } from './metrics.ts';
import type { PredictionHead } from './prediction-head.ts';
import { RegressionTally } from './regression-tally.ts';

/** Collects the predictions of one evaluation, batch by batch. */
export interface MetricsTally {
  add(predictions: Float32Array, inputs: Inputs): void;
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
    add(predictions, inputs) {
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
        tally.add(logits, target);
      }
    },
    metrics() {
      const classification = tally?.result();
      return classification ? { classification } : {};
    },
  };
}

function tallyNumbers(head: PredictionHead, data: SampleSettings): MetricsTally {
  const tally = new RegressionTally(data.kind === 'table' && 'scale' in data.label ? data.label.scale : 1);
  return {
    add(predictions, inputs) {
      const targets = inputs[head.targets] as InputValues;
      if (predictions.length !== targets.data.length) return;
      const isUnmasked = unmaskedIn(inputs, targets);
      const outputs = targets.shape[1] ?? 1;
      for (const [index, target] of targets.data.entries())
        if (isUnmasked(index)) tally.add(index % outputs, predictions[index] as number, Number(target));
    },
    metrics() {
      const regression = tally.result();
      return regression ? { regression } : {};
    },
  };
}

/** The tally for a model's head. A model that has diverged gets no metrics. */
export function createMetricsTally(head: PredictionHead, data: SampleSettings): MetricsTally {
  const tally = head.loss === 'mse' ? tallyNumbers(head, data) : tallyClasses(head, data);
  let areFinite = true;
  return {
    add(predictions, inputs) {
      areFinite &&= predictions.every(Number.isFinite);
      if (areFinite) tally.add(predictions, inputs);
    },
    metrics: () => (areFinite ? tally.metrics() : {}),
  };
}

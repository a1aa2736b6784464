/** From a model's outputs to named columns, for each kind of task. */
import {
  classNamesOf,
  isMultiLabel,
  type SampleSettings,
  type TaskKind,
  taskKindOf,
} from '@murmuration/base';
import { type PredictionHead, risksOf } from '@murmuration/engine';

export interface PredictionColumns {
  readonly names: readonly string[];
  /** From the outputs for one sample. */
  cellsOf(outputs: readonly number[]): readonly (string | number)[];
}

/** `width` is the number of outputs for one sample. */
type Head = Pick<PredictionHead, 'loss'> & { readonly width: number };
type ColumnsOf = (data: SampleSettings, head: Head) => PredictionColumns;

const indices = (length: number): readonly string[] => Array.from({ length }, (_, index) => String(index));

const classes: ColumnsOf = (data, { loss, width }) => {
  const count = loss === 'bce' ? 2 : width;
  const declared = classNamesOf(data);
  const names = declared?.length === count ? declared : indices(count);
  return {
    names: ['prediction', ...names.map((name) => `probability_${name}`)],
    cellsOf(outputs) {
      const logits = loss === 'bce' ? [0, ...outputs] : outputs;
      const max = logits.reduce((most, logit) => Math.max(most, logit));
      const odds = logits.map((logit) => Math.exp(logit - max));
      const sum = odds.reduce((all, one) => all + one);
      return [names[logits.indexOf(max)] as string, ...odds.map((one) => one / sum)];
    },
  };
};

const labels: ColumnsOf = (data) => {
  const names = classNamesOf(data) ?? [];
  return {
    names: ['prediction', ...names.map((name) => `probability_${name}`)],
    cellsOf: (logits) => [
      names.filter((_, index) => (logits[index] as number) > 0).join('|'),
      ...logits.map((logit) => 1 / (1 + Math.exp(-logit))),
    ],
  };
};

const numbers: ColumnsOf = (data, { width }) => {
  const label = data.kind === 'table' && 'scale' in data.label ? data.label : undefined;
  const { center = 0, scale = 1 } = label ?? {};
  const least = label?.nonnegative ? 0 : Number.NEGATIVE_INFINITY;
  return {
    names: width === 1 ? ['prediction'] : indices(width).map((index) => `prediction_${index}`),
    cellsOf: (outputs) => outputs.map((value) => Math.max(least, center + scale * value)),
  };
};

const survival: ColumnsOf = (data) => {
  const { times = [], horizon = 0 } = (data.kind === 'table' && data.survival) || {};
  return {
    names: ['prediction', ...times.map((time) => `risk_${time}`)],
    cellsOf(logits) {
      const risks = risksOf(logits);
      return [risks[times.indexOf(horizon)] as number, ...risks];
    },
  };
};

const byTask: Readonly<Record<TaskKind, ColumnsOf | undefined>> = {
  'language-model': undefined,
  'model-without-graph': undefined,
  'speech-model': undefined,
  'text-classifier': classes,
  'image-classifier': classes,
  'table-classifier': classes,
  'table-regression': numbers,
  survival,
  'array-model': (data, head) => (head.loss === 'mse' ? numbers : classes)(data, head),
};

/** Absent for a task without predictions. */
export const predictionColumnsFor = (data: SampleSettings): ColumnsOf | undefined =>
  isMultiLabel(data) ? labels : byTask[taskKindOf(data)];

import { classNamesOf, type RunConfig } from '@murmuration/base';
import type { TrainOptions } from './train-options.ts';

interface PlanEvent {
  readonly name: string;
  readonly batch: number;
  readonly accumulate: number;
  readonly steps: number;
  readonly learningRate: number;
  readonly k: number;
  readonly classes?: readonly string[];
  readonly train?: TrainOptions['train'];
  readonly context?: number;
  readonly grace?: number;
  readonly seconds?: number;
  readonly memoryBytes?: number;
}

/** The part of a plan that the settings of its run contain. */
export function runPlanOf({ name, data, batch, inner, round, delta }: RunConfig): PlanEvent {
  const classes = classNamesOf(data);
  return {
    name,
    ...(classes && { classes }),
    batch,
    accumulate: inner.accumulate,
    steps: round.steps,
    learningRate: inner.learningRate,
    k: delta.k,
  };
}

export function printPlanEvent(plan: PlanEvent): void {
  /**
   * Only from `murmur train`: the settings chosen for a new run. A classifier has `classes`. A language model has
   * `context`; a pretrained one also has `train`, and its estimated duration and memory use.
   */
  console.log(JSON.stringify({ kind: 'plan', ...plan }));
}

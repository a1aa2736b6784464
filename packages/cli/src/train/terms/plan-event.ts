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

export function printPlanEvent(plan: PlanEvent): void {
  /**
   * Only from `murmur train`: the settings chosen for a new run. A classifier has `classes`. A language model has
   * `train`, `context`, and its estimated duration and memory use.
   */
  console.log(JSON.stringify({ kind: 'plan', ...plan }));
}

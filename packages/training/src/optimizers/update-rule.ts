import type { FlatVector, VectorMemory } from '@murmuration/delta';

/** What differs from step to step, on the host and on a device. */
export interface StepNumbers {
  /** One over the micro-batches in the gradient. */
  readonly mean: number;
  /** What the gradient is multiplied by: `mean`, and what clipping leaves of it. */
  readonly scale: number;
  readonly learningRate: number;
  /** Multiplies the weight decay. */
  readonly decayFactor: number;
  /** 1 for the first step. */
  readonly step: number;
}

/** One step, as an optimizer's rule sees it. */
export interface StepContext extends StepNumbers {
  readonly memory: VectorMemory;
  readonly parameters: FlatVector;
  readonly gradient: FlatVector;
  /** The rule's state vectors, in the order of its `states`. */
  readonly states: readonly FlatVector[];
}

/** How a gradient moves parameters. What lasts from step to step are its state vectors alone. */
export interface UpdateRule {
  /** Length of each state vector by name. */
  readonly states: Readonly<Record<string, number>>;
  /** Values of working space behind the states; their contents do not last. */
  readonly scratch?: number;
  update(context: StepContext, scratch: FlatVector | undefined): void | Promise<void>;
}

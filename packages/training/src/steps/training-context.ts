import type { RunConfig } from '@murmuration/base';
import type { DeltaCounters } from '@murmuration/delta';
import type { TimeUse, TrainProgress } from '../local-trainer.ts';
import type { TrainingTrouble } from '../trouble.ts';

/** What outlives a process. */
export interface TrainingCounters extends DeltaCounters {
  /** Inner steps since the engine's life began. */
  step: number;
  /** Of the step that is under way: its mean loss times its micro-batches, and the weight of its targets. */
  stepLossSum: number;
  stepWeight?: number;
  /** Micro-batches since the engine's life began: what dropout's masks depend on. */
  microBatches: number;
  /** Steps that were not taken since they were not finite: of this life, and in a row. */
  skipped: number;
  skippedInRow: number;
  /** How often work was given up: in this life, and without a finite step since. */
  resets: number;
  resetsInRow: number;
  /** Share of the run's learning rate that this engine trains with; below 1 for a while after work was given up. */
  rateShare: number;
  /** `Protection.terms` of all that was trained and not sent; empty or absent where that was without noise. */
  terms?: string;
  /** Checkpoints of version 0.5.0 have this in the place of `terms`. */
  isProtected?: boolean;
  /** Private steps that a crash has discarded, except from a local part, and that no delta was charged for. */
  unchargedSteps?: number;
  /** Of an external trainer's deltas so far, as `nextPace` returns it. */
  pace?: number;
  /** The newest of the owner's requests to discard unsent work that was followed. */
  discards?: number;
  /** With a probe: how often the model had returned to the frozen encoder before this engine's newest step. */
  probeResets?: number;
  /** With the goldfish loss: the step at which this engine got data of so many tokens, and how many it had before. */
  dataSince?: { readonly step: number; readonly tokens: number; readonly earlierTokens?: number };
}

/** The steps in a private local part that the privacy budget has not been charged for. */
export const unchargedStepsOf = ({ stepsSinceEncode, unchargedSteps = 0 }: TrainingCounters): number =>
  stepsSinceEncode + unchargedSteps;

/** Counters at the beginning. */
export const freshCounters = (): TrainingCounters => ({
  step: 0,
  stepsSinceEncode: 0,
  lossSum: 0,
  stepLossSum: 0,
  microBatches: 0,
  fragment: 0,
  skipped: 0,
  skippedInRow: 0,
  resets: 0,
  resetsInRow: 0,
  rateShare: 1,
  stepsWithoutNoise: 0,
});

/** What training needs, wherever its steps are made. */
export interface TrainingContext {
  /** The factor of this peer's squared gradients in Adam's second moments, given all peers' samples; 1 unless given. */
  readonly shareOf?: ((samples: number) => number) | undefined;
  /** This peer's share of a round's learning rate; 1 unless given. */
  readonly rateShareAt?: ((round: number) => number) | undefined;
  readonly run: RunConfig;
  /** Of text: losses are told by bytes. */
  readonly tokensPerByte?: number | undefined;
  readonly counters: TrainingCounters;
  /**
   * Gives up what was trained since the last delta, for the certified parameters and a fresh optimizer; where that did
   * not help, also what deltas on their way say.
   */
  reset(again: boolean): void;
  report(progress: TrainProgress): void;
  tell(trouble: TrainingTrouble): void;
  timeUse(): TimeUse;
}

import type { RunData } from '@murmuration/datasets';
import type { DeltaReader, Head } from '@murmuration/delta';
import type { Recipe } from '@murmuration/recipe';
import type { JobFolder } from '@murmuration/trainer';
import type { RunModel } from '../graph/run-model.ts';
import type { TrainProgress } from '../local-trainer.ts';
import type { OptimizerMemory } from '../optimizers/optimizer.ts';
import type { Lots } from '../private/lots.ts';
import type { Protection } from '../private/protection.ts';
import type { RecordReader } from '../probe/records.ts';
import type { Schedule } from '../schedule/schedule.ts';
import type { CommonMoments } from '../steps/common-moments.ts';
import type { Withholding } from '../steps/interpolation.ts';
import type { AddKl } from '../steps/kl.ts';
import type { Learner } from '../steps/learner.ts';
import type { StepParts } from '../steps/step-parts.ts';
import type { SummedSteps } from '../steps/summed-steps.ts';
import type { TrainingCounters } from '../steps/training-context.ts';
import type { OpenedTrainer } from '../trainer/open-trainer.ts';
import type { TrainingInit } from '../training-init.ts';
import type { TrainingTrouble } from '../trouble.ts';

export interface TrainerParts {
  readonly init: Pick<TrainingInit, 'run' | 'runId' | 'self' | 'directory' | 'dataRevision' | 'discards'>;
  readonly recipe: Recipe;
  readonly runModel: RunModel;
  readonly data: RunData;
  /** Absent when there is nothing to train on, or a trainer does it. */
  readonly learner?: Learner | undefined;
  /** At a site of secure aggregation. */
  readonly summed?: SummedSteps | undefined;
  readonly kl?: AddKl | undefined;
  /** The program that makes the steps in its place, or computes the gradients of its private steps. */
  readonly trainer?: OpenedTrainer | undefined;
  /** Where attached jobs make them. */
  readonly jobs?: JobFolder | undefined;
  /** How steps are made; absent as the learner. */
  readonly stepParts?: StepParts | undefined;
  /** Where the samples of private steps come from, and what steps and deltas cost; absent without privacy. */
  readonly lots?: Lots | undefined;
  readonly protection?: Protection | undefined;
  /** In a run with a probe. */
  readonly records?: RecordReader | undefined;
  readonly reader: DeltaReader;
  readonly schedule: Schedule;
  report(progress: TrainProgress): void;
  tell(trouble: TrainingTrouble): void;
}

/** What changes while an engine lives, and what its checkpoint keeps. */
export interface TrainingState extends Withholding {
  readonly head: Head;
  readonly optimizer: OptimizerMemory;
  readonly counters: TrainingCounters;
  /** Absent where each peer keeps its own. */
  readonly moments: CommonMoments | undefined;
}

export const nothingUnsent = { stepsSinceEncode: 0, lossSum: 0, moreTokens: 0 } as const;

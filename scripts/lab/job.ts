/** What a trial trains on, and how its model is scored. */
import type { TrainRequest } from '@murmuration/run';
import type { Job as Records } from '../bench/confidential/jobs.ts';
import type { Adapt } from './engine.ts';
import type { Measure, MeasureName } from './measures.ts';

/** The command line's part in a job. */
export interface JobSource {
  /** The folder of the task data, or the path of each peer. */
  readonly paths: readonly string[];
  /** For the job `files`: one path for all peers, or one for each. */
  readonly test?: readonly string[] | undefined;
  readonly model?: string | undefined;
  readonly peers?: number | undefined;
  readonly isTuning: boolean;
  readonly isQuick: boolean;
}

export interface Folders {
  /** Is removed after the trial. */
  readonly scratch: string;
  /** For what all trials of this source code share, also those that run at the same time. */
  readonly cache: string;
  /** Outlasts changes of the source code: its user decides what is still valid. */
  readonly keep?: string;
}

export interface Job {
  /** Of each peer, the founder's first. */
  readonly data: readonly (readonly string[])[];
  /** The founder's. Every peer takes the owner's options in it, and an arm overrides it. */
  readonly request: Partial<TrainRequest>;
  /** The name of the score, with its direction. */
  readonly metric: string;
  /** Test data, canaries and members. */
  readonly records?: Records;
  /** Without records, a peer's score is the loss on its path here. A validation split would differ between arms. */
  readonly test?: readonly string[];
  readonly adapt?: Adapt;
  /** In place of the usual ones. */
  readonly measures?: Partial<Record<MeasureName, Measure>>;
}

/** Writes the job's files. It must be quick, since every arm's job is also made once as a check. */
export type MakeJob = (source: JobSource, folders: Folders) => Job | Promise<Job>;

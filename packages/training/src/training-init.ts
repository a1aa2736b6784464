import type { Cid, ComputeSettings, DataSettings, PeerId, RunConfig } from '@murmuration/base';
import type { Guarantee } from '@murmuration/privacy';
import type { TrainerInit } from '@murmuration/trainer';

/** The run, and the data and resources that this peer trains with. */
export interface TrainingInit extends DataSettings, Omit<ComputeSettings, 'device' | 'niceness'> {
  readonly run: RunConfig;
  readonly runId: Cid;
  readonly self: PeerId;
  /** The forward graph: ONNX bytes, without weights. */
  readonly graph: Uint8Array;
  /**
   * Files that hold the run's weights, as the blobs `run.initial.tensors` (a run without seed) and `run.model.frozen`.
   */
  readonly weights?: {
    readonly initial?: string | undefined;
    readonly frozen?: string | undefined;
    /** Of an amended run: the blob `run.follows.tensors`. */
    readonly amended?: string | undefined;
  };
  /** The file that holds the run's tokenizer, if it names one. */
  readonly tokenizer?: string | undefined;
  /**
   * A child that holds more resident memory than this is ended; unless given, nine tenths of what the machine has, or
   * of its container's limit. If it is given, steps that would need more are made in smaller parts, as far as the model
   * allows: `EngineState.stepParts` says in how many.
   */
  readonly memoryMaxBytes?: number | undefined;
  /** So many ways to make a step, the largest first, are passed over: they have taken too much memory before. */
  readonly waysPassed?: number | undefined;
  /** Folder of this engine's checkpoint, snapshots. Made if missing. */
  readonly directory: string;
  /**
   * Text files or folders; for a run on arrays one folder with a `.npy` file for each input of the graph, samples along
   * the first axis, or with pictures. Empty: an engine that only follows and evaluates.
   */
  readonly data: readonly string[];
  /**
   * What the peer of this folder trains on, where this engine does not: `evaluate` measures the held-out part of it.
   * Unless given, `data`.
   */
  readonly trainedOn?: readonly string[] | undefined;
  /** How often the owner has asked to discard what was trained and not sent. */
  readonly discards?: number | undefined;
  /**
   * What counts as one in data of a peer with `privacy`, for an engine that promises nothing: it holds out the same units.
   * Unless given, that of `privacy`.
   */
  readonly unit?: string | undefined;
  readonly threads: number;
  /** The owner's overrides of the recipe, by key. */
  readonly set?: Readonly<Record<string, number | boolean | string>> | undefined;
  /**
   * A program that does the inner steps in the place of this engine, which then needs neither gradient nor optimizer: see
   * `@murmuration/trainer`. With `privacy` it computes only clipped gradients, and the engine adds the noise and steps.
   */
  readonly trainer?: Pick<TrainerInit, 'command' | 'environment' | 'limits'> | undefined;
  /** The shared folder through which batch jobs attach. They do the inner steps, on data of their own. */
  readonly jobFolder?: string | undefined;
  /**
   * What is promised to those in the data: inner steps then draw units, clip their gradients and add noise. `ledger` is
   * the folder in which all peers of this machine count what was given away. Sampling rate and noise follow from
   * `declaredUnits`, which may be public, or else from a noisy count.
   */
  readonly privacy?:
    | {
        readonly guarantee: Guarantee;
        readonly ledger: string;
        /** Spending on earlier data of these paths counts, too. */
        readonly paths?: readonly string[] | undefined;
        readonly declaredUnits?: number | undefined;
      }
    | undefined;
  /**
   * Changes whenever a data file is written. With `privacy`, unsent work is then dropped even if the records are the same:
   * others can notice that, and must not learn from it whether a record changed.
   */
  readonly dataRevision?: string | undefined;
}

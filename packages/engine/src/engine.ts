/** What an engine is asked and what it answers. */
import type { Cid, FactError, PeerId, RunConfig } from '@murmuration/base';
import type { ReadingProgress, SamplesReport, TextsReport } from '@murmuration/datasets';
import type { EncodedDelta, ReplicatedParameters } from '@murmuration/parameters';
import type { Guarantee } from '@murmuration/privacy';
import type { TrainerInit } from '@murmuration/trainer';
import type { Evaluator } from './evaluator.ts';
import type { LocalTrainer, TrainProgress } from './local-trainer.ts';
import type { DeviceChoice, DeviceWish } from './runtime/devices.ts';
import type { StepParts } from './training/step-parts.ts';

export interface EngineInit {
  readonly run: RunConfig;
  readonly runId: Cid;
  readonly self: PeerId;
  /** The forward graph: ONNX bytes, without weights. */
  readonly graph: Uint8Array;
  /**
   * Files that hold the run's weights, as the blobs `run.initial.tensors` (a run without seed) and `run.model.frozen`.
   */
  readonly weights?: { readonly initial?: string | undefined; readonly frozen?: string | undefined };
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
   * `directory` belongs to another engine, which may be running: this one begins with its newest checkpoint and writes
   * nothing there. For whoever measures or exports a model that is being trained.
   */
  readonly isReader?: boolean | undefined;
  /**
   * Text files or folders; for a run on arrays one folder with a `.npy` file for each input of the graph, samples along
   * the first axis, or with pictures. Empty: an engine that only follows and evaluates.
   */
  readonly data: readonly string[];
  /** The column or field with the text, in tables and JSON; found by its name and content unless given. */
  readonly field?: string | undefined;
  /** Whose replies are learned from chat exports. */
  readonly speaker?: string | undefined;
  /**
   * What the peer of this folder trains on, where this engine does not: `evaluate` measures the held-out part of it.
   * Unless given, `data`.
   */
  readonly trainedOn?: readonly string[] | undefined;
  readonly threads: number;
  /**
   * Where inner steps run (default: `cpu`); `auto` is the best device there is. One that does not start becomes the
   * CPU: `EngineState.device` says which it is and why.
   */
  readonly device?: DeviceWish | undefined;
  /**
   * A program that does the inner steps in the place of this engine, which then needs neither gradient nor optimizer: see
   * `@murmuration/trainer`. With `privacy` it computes only clipped gradients, and the engine adds the noise and steps.
   */
  readonly trainer?: Pick<TrainerInit, 'command' | 'environment' | 'limits'> | undefined;
  /**
   * Holds fewer values of a step's forward pass and computes them again for the backward pass: less memory, more time.
   */
  readonly checkpointActivations?: boolean | undefined;
  /** Added to the child's nice value, 0 to 19. */
  readonly niceness: number;
  /**
   * Share of the rows of tables, JSON lines and arrays that may be left out because nothing can be learned from them;
   * 1 % by default.
   */
  readonly badRowsMax?: number | undefined;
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
   * What counts as one in data of a peer with `privacy`, for an engine that promises nothing: it holds out the same units.
   * Unless given, that of `privacy`.
   */
  readonly unit?: string | undefined;
  /** Ends a start that is under way, which may read text for hours: `createEngine` then rejects with `closed`. */
  readonly signal?: AbortSignal | undefined;
  /** Called every second while text is read, before the engine is ready. */
  onReading?(progress: ReadingProgress): void;
  /** Called between two steps at most every `progressMs`. */
  onProgress?(progress: TrainProgress): void;
  /**
   * What the engine could not train on, and what it did about that. Each kind is told when it comes first, and again
   * when its count has doubled or some minutes have passed.
   */
  onTrouble?(trouble: TrainingTrouble): void;
  /** The child ended without being asked to. */
  onExit?(error: FactError<string>): void;
}

/** What keeps an engine from some of its steps. It trains on. */
export type TrainingTrouble =
  /** `count` files that were read at an earlier start are missing; `first` is one of them. */
  | { readonly kind: 'files-missing'; readonly count: number; readonly first: string }
  /**
   * The data has `count` privacy units, but the sampling rate is set for a very different number, `planned`.
   */
  | { readonly kind: 'units-miscounted'; readonly count: number; readonly planned: number }
  /** `count` samples have been skipped so far; `first` describes the problem with one of them. */
  | { readonly kind: 'samples-skipped'; readonly count: number; readonly first: string }
  /**
   * `count` steps have been skipped so far because their loss or gradient was not finite. The next step succeeded.
   */
  | { readonly kind: 'steps-skipped'; readonly count: number; readonly step: number }
  /** The loss is finite, but has risen by a factor of more than `count`. */
  | { readonly kind: 'loss-risen'; readonly count: number; readonly step: number }
  /**
   * The trainer exited, hung or violated the protocol for the `count`-th time, and restarts in `secondsToStart`
   * seconds. Progress that it had not returned is lost.
   */
  | {
      readonly kind: 'trainer-stopped';
      readonly count: number;
      readonly reason: string;
      readonly secondsToStart: number;
    }
  /** The trainer is training again after `count` stops. */
  | { readonly kind: 'trainer-restarted'; readonly count: number }
  /**
   * The trainer is not ready `seconds` after its start or, with `isAtWork`, has been silent for that long. `output`
   * is the path of its log.
   */
  | {
      readonly kind: 'trainer-awaited';
      readonly count: number;
      readonly seconds: number;
      readonly isConnected: boolean;
      readonly isAtWork: boolean;
      readonly output: string;
    }
  /**
   * Several steps in a row were not finite, for the `count`-th time. Training restarts from the certified
   * parameters, temporarily at `learningRateShare` of the learning rate. With `stuck`, that fails too and is retried
   * periodically.
   */
  | {
      readonly kind: 'training-reset';
      readonly count: number;
      readonly step: number;
      readonly lostSteps: number;
      readonly learningRateShare: number;
      readonly stuck: boolean;
    };

export interface EngineState {
  /** What θ stands at: the newest applied block; blocks that can be undone, oldest first. */
  readonly head: { readonly block: Cid; readonly height: number };
  readonly undoable: readonly { readonly block: Cid; readonly height: number }[];
  readonly tensors: Cid;
  readonly parameters: number;
  /** Deltas that are neither in an applied block nor expired. */
  readonly sent: readonly EncodedDelta[];
  /** The one among them after which none was made: perhaps nobody heard of it. */
  readonly newest: EncodedDelta | undefined;
  readonly step: number;
  /** Where inner steps run. */
  readonly device: DeviceChoice;
  /** What the program says that it is which does the inner steps; absent where the engine does them. */
  readonly trainer?: string | undefined;
  /** How steps are made; absent where there is nothing to train on, and with a trainer. */
  readonly stepParts: StepParts | undefined;
  /** What was read and left out of text files; absent where there are none to train on. */
  readonly documents: TextsReport | undefined;
  /** What else there is to train on; absent for text. */
  readonly samples: SamplesReport | undefined;
  /** Absent where nothing was promised. */
  readonly privacy?: PrivacyState | undefined;
}

/** How far a promise to those in the data is used up. */
export interface PrivacyState {
  readonly guarantee: Guarantee;
  /** Standard deviation of a step's noise, in clipping norms. */
  readonly noise: number;
  /** How likely a step draws a unit, and how many there are to train on. */
  readonly rate: number;
  readonly units: number;
  /** The declared or noisy number of units, which others may learn. */
  readonly plannedUnits: number;
  /** ε of all that was given away of the data, by any peer of this machine. */
  readonly spent: number;
  /** Inner steps until the budget ends. */
  readonly stepsLeft: number;
  /** Steps that are in no delta yet: `stepsLeft` is before them. */
  readonly unpaidSteps: number;
  /** Inner steps of this folder that went into deltas without noise, and that nothing promised now can cover. */
  readonly stepsWithoutNoise: number;
}

/** How a model is written. */
export interface ExportOptions {
  /** Adapters become part of the weights that they adapt. */
  readonly merge?: boolean;
}

/** One child process serves all three interfaces, in the order of their calls. */
export interface Engine extends ReplicatedParameters, LocalTrainer, Evaluator {
  /**
   * Loads the checkpoint, or θ₀ from the run's seed at block `genesis`. Throws `EngineError` `bad-initial-state` when
   * θ₀ is not the run's.
   */
  open(genesis: Cid): Promise<EngineState>;
  /** Continues a prompt, token by token. `temperature` 0 takes the likeliest one. Throws `not-a-text-model`. */
  generate(
    prompt: string,
    options: { readonly bytes: number; readonly temperature: number; readonly seed: string },
  ): Promise<string>;
  /** Writes an ONNX file (weights inside, without the loss: of text tokens → logits) that stock onnxruntime runs. */
  exportOnnx(path: string, options?: ExportOptions): Promise<void>;
  /** Resident memory of the child, bytes. */
  memory(): Promise<number>;
  /** Saves the checkpoint and ends the child. */
  close(): Promise<void>;
  /** The child's process id. */
  readonly pid: number;
}

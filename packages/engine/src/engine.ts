/** What an engine is asked and what it answers. */

import type { Cid, ComputeSettings, FactError } from '@murmuration/base';
import type { ReadingProgress, SamplesReport, TextsReport } from '@murmuration/datasets';
import type { EncodedDelta, ReplicatedParameters } from '@murmuration/delta';
import type {
  DeviceChoice,
  LocalTrainer,
  PoolTrainer,
  PrivacyState,
  SiteTrainer,
  StepParts,
  TrainingInit,
  TrainingTrouble,
  TrainProgress,
} from '@murmuration/training';
import type { SavingProgress } from './disk/checkpoint-file.ts';
import type { Evaluator } from './evaluator/evaluator.ts';
import type { LocalModels } from './evaluator/local-models.ts';
import type { OwnText } from './evaluator/own-text/own-text.ts';
import type { SiteAnswers } from './evaluator/sites/site-answers.ts';
import type { ExportOptions } from './evaluator/write-exported-model.ts';

/** A crash loses at most the local work of one interval. */
export interface CheckpointPlan {
  readonly bytes: number;
  readonly intervalSeconds: number;
}

export interface EngineInit extends TrainingInit, Pick<ComputeSettings, 'device'> {
  /**
   * `directory` belongs to another engine, which may be running: this one begins with its newest checkpoint and writes
   * nothing there. For whoever measures or exports a model that is being trained.
   */
  readonly isReader?: boolean | undefined;
  /** Added to the child's nice value, 0 to 19. */
  readonly niceness: number;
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
  /** Called by `open` if checkpoints are more than a minute apart, and when a slow disk lengthens the interval. */
  onCheckpointPlan?(plan: CheckpointPlan): void;
  /** Called while `close` writes a large checkpoint. */
  onSaving?(progress: SavingProgress): void;
  /** The child ended without being asked to. */
  onExit?(error: FactError<string>): void;
}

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
  /** How many of them no delta has yet. */
  readonly stepsSinceEncode?: number;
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

/** A handle to the child process that holds the parameters, trains and evaluates; it serves calls in order. */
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
  /** Saves a checkpoint if anything has changed, and ends the child. */
  close(): Promise<void>;
  /** The child's process id. */
  readonly pid: number;
}

/** What `createEngine` returns, beyond the `Engine` that the library shows. */
export type FullEngine = Omit<Engine, keyof PoolTrainer> &
  PoolTrainer &
  OwnText &
  LocalModels &
  SiteAnswers &
  SiteTrainer & {
    /** Writes a checkpoint whatever the write budget, and asks an external trainer to save its state. */
    save(): Promise<void>;
  };

/** What an engine is asked and what it answers. */
import type { Cid, FactError, PeerId, RunConfig } from '@murmuration/base';
import type { ConversationFit, UnitCount } from '@murmuration/data';
import type { DocumentsReport } from '@murmuration/documents';
import type { EvaluationSet, SetResult } from '@murmuration/evaluations';
import type { PictureClass } from '@murmuration/images';
import type { Guarantee } from '@murmuration/privacy';
import type { TrainerInit } from '@murmuration/trainer';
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

/** How far the files of text are read, by their sizes. */
export interface ReadingProgress {
  readonly doneBytes: number;
  readonly totalBytes: number;
  /** Absent until the pace is known. */
  readonly secondsLeft: number | undefined;
}

export interface TrainProgress {
  /** Inner steps since the engine's life began (restored from its checkpoint). */
  readonly step: number;
  /** Steps in θ_local since the last encode. */
  readonly stepsSinceEncode: number;
  /** Of text in nats per byte, so that it means the same with all tokens. */
  readonly loss: number;
  /**
   * Without padding; as many as a trainer takes, which may be more in a step than the run says. Samples per second where
   * the run's data is arrays.
   */
  readonly tokensPerSecond: number;
  /** Absent with a trainer, whose steps may have another size than the run's. */
  readonly stepsPerSecond?: number;
  readonly time: TimeUse;
}

/** What text comes to as samples, at the run's context. */
export interface TextSamplesReport {
  /** Training samples in one epoch: conversations, passages and windows. */
  readonly samples: number;
  /** Their tokens, without padding. */
  readonly tokens: number;
  /** Of the training and the validation split together. */
  readonly conversations: ConversationFit;
  /** Without a validation split there is no validation loss. */
  readonly hasValidation: boolean;
  /** Each with its cause and remedy. */
  readonly warnings: readonly string[];
}

/** How the records are grouped by the `unit` of a guarantee. Exact, so it must never be sent, exported or published. */
export interface UnitsReport extends UnitCount {
  readonly unit: string;
}

/** What was read of text files, and what is trained on. */
export interface TextsReport extends DocumentsReport {
  readonly training?: TextSamplesReport;
  readonly unitCount?: UnitsReport;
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

/**
 * Where the wall time since the first inner step of this process went. Utilisation is the share of training in it; what
 * none of the three took, the engine waited.
 */
export interface TimeUse {
  readonly wallSeconds: number;
  readonly trainingSeconds: number;
  /** Evaluations and continuations that somebody asked for. */
  readonly evaluationSeconds: number;
  /** Encoding, judging and applying deltas, checkpoints, snapshots. */
  readonly callsSeconds: number;
}

/** One block to apply or to compute, as the protocol's `Execution` with the blobs' bytes. */
export interface ExecutionInput {
  readonly parent: Cid;
  readonly height: number;
  readonly inputs: readonly {
    readonly author: PeerId;
    readonly base: Cid;
    readonly blob: Cid;
    readonly norm: number;
    readonly clip: number;
    readonly weight: number;
  }[];
  readonly kappa: number;
  readonly outerStep: number;
}

/** A delta, and the height of the block that took it. */
export type ScoredDelta = Pick<ExecutionInput['inputs'][number], 'author' | 'base' | 'blob' | 'norm'> &
  Pick<ExecutionInput, 'height'>;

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

/** Rows of arrays, or pictures with their classes in the order of their numbers. */
export interface SamplesReport {
  readonly count: number;
  readonly classes?: readonly PictureClass[] | undefined;
  readonly unitCount?: UnitsReport;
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

export interface EncodedDelta {
  readonly blob: Cid;
  readonly bytes: Uint8Array;
  readonly base: Cid;
  readonly baseHeight: number;
  readonly norm: number;
  /** Tokens of text, or samples of arrays, that it was trained on. */
  readonly tokens: number;
  readonly steps: number;
  /** The mean over the steps, as in `TrainProgress`; 0 with `privacy`, since it would tell of the data. */
  readonly loss: number;
  /** With `privacy`: ε of all that was given away of the data, this delta included. */
  readonly spent?: number | undefined;
}

/** Samples that training never sees, chosen by the run's id, or all. */
export type MeasuredPart = 'held-out' | 'all';

export interface Evaluation {
  /** The mean over the measured samples; of text, nats per token. */
  readonly loss: number;
  /** Bits per byte, where the run trains on text. */
  readonly bitsPerByte: number | undefined;
  /** Bytes of text that were predicted, or of arrays that were read. */
  readonly bytes: number;
  /** Which part of the data was measured, and how many tokens of text, or samples, that were. */
  readonly part: MeasuredPart;
  readonly measured: number;
  readonly unit: 'tokens' | 'samples';
  /** Of all values that the model got: the same samples have the same. Absent of a model in a file. */
  readonly digest?: string;
  /** Samples that were not measured, or not whole: a value is invalid, or they are too long; `first` says why. */
  readonly skipped?: { readonly count: number; readonly first: string };
}

/** How a model is written. */
export interface ExportOptions {
  /** Adapters become part of the weights that they adapt. */
  readonly merge?: boolean;
}

export interface Engine {
  /**
   * Loads the checkpoint, or θ₀ from the run's seed at block `genesis`. Throws `EngineError` `bad-initial-state` when
   * θ₀ is not the run's.
   */
  open(genesis: Cid): Promise<EngineState>;
  /**
   * Does inner steps on the local parameters at this round's learning rate, until done or paused. Steps that are not
   * finite are not taken and do not count. Ends early where the certified parameters, too, give nothing finite. Throws
   * `budget-spent` where what was promised allows no further step.
   */
  train(plan: { readonly steps: number; readonly round: number }): Promise<TrainProgress>;
  /** Ends a running `train` within one step. */
  pause(): Promise<void>;
  /**
   * Encodes what was trained since the last time, with error feedback; durable (checkpoint and blob) when it resolves.
   * Each block may be the base of one delta. Of each chunk `k` values are sent, within the run's bounds; as many as it
   * allows unless given. Throws `EngineError` `not-finite` when the local parameters are not: what was trained is then
   * given up; `budget-spent` where what was promised does not allow it.
   */
  encode(from: {
    readonly base: Cid;
    readonly baseHeight: number;
    readonly k?: number;
  }): Promise<EncodedDelta>;
  /**
   * Whether foreign bytes are a valid delta of this run: header, bounds, norm. Never throws for bad bytes. `like`: where
   * the run minds copies, deltas of others that say nearly the same.
   */
  validate(
    blob: Uint8Array,
    expected: { readonly author: PeerId; readonly base: Cid; readonly norm: number },
  ): Promise<
    | { readonly valid: true; readonly like?: readonly Cid[] }
    | { readonly valid: false; readonly reason: string }
  >;
  /**
   * What deltas of applied blocks do to the loss on held-out samples: positive where they help, in units of what the same
   * values would do with signs by chance. 0 for one that is next to nothing, or that another author said in an earlier
   * block. Takes about a thirtieth of the time that was trained since the last call. `undefined` where nothing can be
   * measured, and for a peer with `privacy`, whose held-out samples nobody may hear of.
   */
  scoreDeltas(
    deltas: readonly ScoredDelta[],
    blobs: ReadonlyMap<Cid, Uint8Array>,
  ): Promise<readonly number[] | undefined>;
  /** The name of θ after this execution; θ itself is unchanged. `parent` is the head or an undoable block's state. */
  execute(execution: ExecutionInput, blobs: ReadonlyMap<Cid, Uint8Array>): Promise<Cid>;
  /**
   * Makes θ that of `block`; rebases the local parameters; `own` are our blobs among the inputs, where the engine does
   * not know them as on their way any more. What the block says is in the local parameters already when they were
   * `carried` over a `rewind`: then they stay.
   */
  apply(
    block: Cid,
    execution: ExecutionInput,
    blobs: ReadonlyMap<Cid, Uint8Array>,
    own: readonly Cid[],
    carried?: boolean,
  ): Promise<void>;
  /** Takes the newest applied block back, with its rebase. */
  undo(block: Cid): Promise<void>;
  /** The block (and all before it) will never be undone. */
  settle(block: Cid): Promise<void>;
  /** The delta `blob` will never enter a block: the next one says again what it said. */
  expire(blob: Cid): Promise<void>;
  /** Writes θ to a file whose bytes are the blob `tensors`. */
  snapshot(): Promise<{
    readonly path: string;
    readonly block: Cid;
    readonly height: number;
    readonly tensors: Cid;
    readonly chunks: readonly Uint8Array[];
    readonly size: number;
  }>;
  /**
   * Makes the file's bytes θ of `block`, after checking that they are `tensors`. Local work since the old θ is kept as
   * a difference, without our deltas that the blocks in between took (`own`).
   */
  install(state: {
    readonly path: string;
    readonly block: Cid;
    readonly height: number;
    readonly tensors: Cid;
    readonly own: readonly { readonly blob: Cid; readonly clip: number }[];
  }): Promise<void>;
  /**
   * Keeps θ, which must be that of `block`, for a `rewind`; the one kept before is forgotten. Throws `unknown-parent`.
   */
  fork(block: Cid): Promise<void>;
  /**
   * Makes θ what `fork` kept of `block`, after checking that it is `tensors`. Of the local parameters the difference to
   * θ is kept; with `carry` they stay as they are, so that what blocks since the fork said comes back with later
   * deltas. Nothing before can be undone, no delta is on its way. Throws `bad-snapshot`.
   */
  rewind(state: {
    readonly block: Cid;
    readonly height: number;
    readonly tensors: Cid;
    readonly carry: boolean;
  }): Promise<void>;
  /**
   * Loss on the engine's own data, or on other files. Unless `part` says which, the held-out part of what the peer
   * trains on is measured, and all of anything else: so models of different runs are measured on the same samples.
   */
  evaluate(options?: {
    readonly data?: readonly string[];
    /** The column or field with the text; that of the engine for what the peer trains on. */
    readonly field?: string;
    /** The same for the speaker in chat exports. */
    readonly speaker?: string;
    readonly part?: MeasuredPart;
    /** `initial` are those that the run began with, wherever the engine stands. */
    readonly parameters?: 'common' | 'local' | 'initial';
    readonly bytesMax?: number;
  }): Promise<Evaluation>;
  /**
   * Measures the certified parameters on evaluation sets, all of each, in their order: the same passes on every peer.
   * Training goes on meanwhile. Throws `not-a-text-model`.
   */
  evaluateSets(sets: readonly EvaluationSet[]): Promise<readonly SetResult[]>;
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

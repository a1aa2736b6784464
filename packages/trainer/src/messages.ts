/** What peer and trainer say to each other: PROTOCOL.md explains it. */
import * as z from 'zod';
import { lineLengthMax, wordsMax } from './defaults.ts';
import { TrainerError } from './errors.ts';

/** An array in a file of float32 values; `offset` counts values. */
export interface TensorPlace {
  readonly name: string;
  readonly shape: readonly number[];
  readonly offset: number;
}

export interface ParameterPlace extends TensorPlace {
  /** Whether weight decay applies. */
  readonly decays: boolean;
  /** False for matrices at the ends of the network, which Muon leaves to AdamW. */
  readonly hidden?: boolean;
  /** Of a running mean of batches, which is not trained. */
  readonly momentum?: number;
}

/** `bits` and `parts` are present in a quantized file. `parts` has offsets in bytes. */
export interface FrozenPlace extends TensorPlace {
  readonly bits?: 4 | 8 | 16 | 32;
  readonly parts?: readonly number[];
}

/** A file of tensors one after another; `length` counts values. */
export interface TensorFile<Place extends TensorPlace = TensorPlace> {
  readonly file: string;
  readonly length: number;
  readonly tensors: readonly Place[];
}

/** Tokens to train on. */
export interface TextPlace {
  readonly file: string;
  readonly bits: 16 | 32;
  /** `start` counts bytes. */
  readonly parts: readonly { readonly start: number; readonly tokens: number }[];
  /** The target of a token that is read and not predicted; absent where all are predicted. */
  readonly ignored?: number;
  /** Present where windows of the file are not the run's samples, as with conversations: a trainer should ask for them. */
  readonly samples?: 'given';
}

/** What a trainer is told first. */
export interface RunMessage {
  readonly graph: string;
  readonly checkpoint?: string;
  readonly run: unknown;
  /** The settings of an amended run name its predecessor's in `follows.run`. */
  readonly runId?: string;
  readonly seed: string;
  readonly dailyWrites?: number;
  readonly parameters: TensorFile<ParameterPlace>;
  readonly trained: string;
  readonly moments?: string;
  readonly frozen?: TensorFile;
  readonly inputs: readonly {
    readonly name: string;
    readonly type: string;
    readonly shape: readonly number[];
  }[];
  readonly text?: TextPlace;
  /** Present where the loss is a sum divided by the total weight of the targets, or by `min` if that is more. */
  readonly divisor?: {
    readonly min: number;
    /** Names of inputs. */
    readonly targets: string;
    readonly mask?: string;
    readonly ignored?: number;
    readonly classWeights?: readonly number[];
  };
  /** Present where the cross-entropy has it. `graph` includes it. */
  readonly labelSmoothing?: number;
  /** Present where trailing columns in which this input has this value need not be computed. */
  readonly padding?: { readonly input: string; readonly value: number };
  /** Present where the peer trains with differential privacy: then there is no `text`, and all orders are `clip`. */
  readonly private?: { readonly ignored?: number };
  /** Present where steps add a KL loss to the base model, whose parameters are in the file `base`. */
  readonly replay?: { readonly weight: number; readonly base: string; readonly every?: number };
  /** Over so many steps a fresh optimizer reaches the learning rate; 10 unless given. */
  readonly warmupSteps?: number;
  /** Present where the samples of `train` and `gradient` have `weights`. */
  readonly tokenWeights?: true;
  /** The run is the test model of `murmur doctor`. */
  readonly selfTest?: true;
}

/** Samples of some steps; `offset` counts bytes. */
export interface SamplesPlace {
  readonly file: string;
  readonly inputs: readonly {
    readonly name: string;
    readonly type: string;
    readonly shape: readonly number[];
    readonly offset: number;
  }[];
  /** The factor of each target's loss. */
  readonly weights?: SamplesPlace['inputs'][number];
}

/** Inner steps to take. */
export interface TrainOrder {
  readonly steps: number;
  readonly learningRate: number;
  /** The factor of squared gradients in Adam's second moments; 1 unless given. */
  readonly share?: number;
  /** The factor of the run's weight decay; 1 unless given. */
  readonly decayFactor?: number;
  /** Whether other parameters were written than those of the last answer. */
  readonly changed: boolean;
  /** Whether the optimizer forgets what it knows. */
  readonly fresh: boolean;
  /** Whether second moments were written. */
  readonly moments?: boolean;
  /** Whether the peer has no use for the trainer's second moments after this order. */
  readonly skipMoments?: boolean;
  readonly seconds: number;
  readonly samples?: SamplesPlace;
  /** The general samples of each step, for a trainer that replays. */
  readonly replay?: SamplesPlace;
  /** The weight of replay in each step. */
  readonly replayWeights?: readonly number[];
  /** In an order of one step: the file for the log-probabilities of its targets. */
  readonly scores?: string;
}

export interface GradientOrder {
  readonly changed: boolean;
  readonly samples: SamplesPlace;
}

/** Asks for the sum of per-sample gradients, each scaled down to a norm, at the parameters in their file. */
export interface ClipOrder {
  readonly clipNorm: number;
  /** One micro-batch. */
  readonly samples: SamplesPlace;
  /** Of each sample: 1, or 0 for padding. */
  readonly weights: readonly number[];
  /** Of each sample's dropout masks; secret. */
  readonly seeds: readonly string[];
}

/** Asks for values of the graph outside training, at the parameters in the file `trained`. */
export interface EvaluateOrder {
  /** False if the parameters are those of the previous order, which was of this kind. */
  readonly changed: boolean;
  /** One micro-batch. */
  readonly samples: SamplesPlace;
  readonly outputs: readonly string[];
  /** Of one sequence: only these rows of its logits. */
  readonly positions?: readonly number[];
  /** The file that the trainer writes them to. */
  readonly results: string;
}

/** What a trainer answers. */
export type Request =
  | ({ readonly kind: 'train' } & TrainOrder)
  | ({ readonly kind: 'gradient' } & GradientOrder)
  | ({ readonly kind: 'clip' } & ClipOrder)
  | ({ readonly kind: 'evaluate' } & EvaluateOrder);

export type Told =
  | ({ readonly kind: 'run'; readonly version: 1; readonly directory: string } & RunMessage)
  | (Request & { readonly id: number })
  | { readonly kind: 'stop' | 'save' | 'close' };

const count = z.int().min(0);

/** A text for people, on one line of a terminal. */
const words = z.string().transform(onOneLine);

/** What the ranks of the PyTorch trainer report about themselves in a self-test. */
const selfTestSchema = z.object({
  nodes: z.array(
    z.object({
      host: words,
      device: words,
      ranks: count,
      /** The GPUs that PyTorch finds there. */
      gpus: count,
      /** The network interface of gloo; null for a single rank, or if gloo chooses. */
      interface: words.nullable(),
    }),
  ),
  precision: z.enum(['float32', 'bf16']),
  /** Null for a single rank. */
  allReduceBytesPerSecond: z.number().nullable(),
});

export type SelfTest = z.infer<typeof selfTestSchema>;

const saidSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('ready'),
    /** What it says that it is. */
    name: words,
    /** `given`: each order comes with its samples. */
    samples: z.enum(['own', 'given']),
    /** Whether it answers `gradient`. */
    gradients: z.boolean().default(false),
    /** Whether it answers `clip`. */
    clips: z.boolean().default(false),
    evaluates: z.boolean().optional(),
    /** Whether its steps add the run's `replay` loss. */
    replays: z.boolean().optional(),
    /** Whether it applies token weights, and writes `scores`. */
    weighs: z.boolean().optional(),
    /** Whether it follows `warmupSteps`. */
    warmsUp: z.boolean().optional(),
    saves: z.boolean().optional(),
    /** Present if the run is a self-test. */
    selfTest: selfTestSchema.optional(),
  }),
  z.object({ kind: z.literal('failed'), message: words }),
  z.object({
    kind: z.literal('progress'),
    id: count,
    steps: count,
    loss: z.number().nullish(),
    tokens: count,
  }),
  z.object({
    kind: z.literal('trained'),
    id: count,
    steps: count,
    loss: z.number().nullish(),
    tokens: count,
    skipped: count.default(0),
    movable: z.boolean().optional(),
  }),
  z.object({ kind: z.literal('gradient'), id: count, loss: z.number() }),
  z.object({ kind: z.literal('clipped'), id: count, loss: z.number() }),
  z.object({ kind: z.literal('evaluated'), id: count, lengths: z.array(z.int32().min(1)).nullish() }),
]);

export type Said = z.infer<typeof saidSchema>;
export type Ready = Extract<Said, { kind: 'ready' }>;

/** What a program wrote, without line ends and codes for terminals. */
export function onOneLine(text: string): string {
  const line = text
    // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what must go.
    .replaceAll(/\u001b\[[0-9;?]*[A-Za-z]|[\u0000-\u001f\u007f-\u009f]+/g, ' ')
    .trim();
  return line.length > wordsMax ? `${line.slice(0, wordsMax - 1)}…` : line;
}

/** For what does not follow the protocol. */
export const nonsense = (expected: string, got: string): TrainerError =>
  new TrainerError(
    `The trainer violated the protocol (PROTOCOL.md): expected ${expected}, got ${onOneLine(got)}`,
    { code: 'nonsense' },
  );

/** Throws `TrainerError` `nonsense`. */
export function parseSaid(line: string): Said {
  let json: unknown;
  try {
    json = JSON.parse(line);
  } catch {
    throw nonsense('JSON', line);
  }
  const { success, data, error } = saidSchema.safeParse(json);
  if (success) return data;
  const [issue] = error.issues;
  throw nonsense(`a valid message (${issue?.path.join('.')}: ${issue?.message})`, line);
}

/** Gives whole lines of what comes in pieces. Throws `TrainerError` `nonsense` for one that is too long. */
export function createLineReader(take: (line: string) => void): (piece: string) => void {
  let begun = '';
  return (piece) => {
    const lines = (begun + piece).split('\n');
    const long = lines.find((line) => line.length > lineLengthMax);
    if (long !== undefined) throw nonsense(`lines of at most ${lineLengthMax} characters`, long);
    begun = lines.pop() ?? '';
    for (const line of lines) if (line.trim() !== '') take(line);
  };
}

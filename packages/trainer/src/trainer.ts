import type { TrainerLimits } from './defaults.ts';
import type {
  ClipOrder,
  EvaluateOrder,
  FrozenPlace,
  GradientOrder,
  Ready,
  RunMessage,
  TensorFile,
  TrainOrder,
} from './messages.ts';
import type { TrainerCommand } from './trainer-command.ts';

/** Which program, and what it trains. */
export interface TrainerInit extends TrainerCommand {
  /** The trainer's own folder, with the file `output.log` of what it writes. Made if missing. */
  readonly directory: string;
  readonly run: RunMessage;
  /** Makes `run.frozen`, once the trainer has connected. */
  readonly frozenFor?: ((readsQuantized: boolean) => TensorFile<FrozenPlace>) | undefined;
  readonly limits?: Partial<TrainerLimits> | undefined;
  /** Hears now and then that a start takes long, or that the program has fallen silent. */
  readonly onWaiting?: ((waiting: Waiting) => void) | undefined;
  /** Ends a start that is under way: `startTrainer` then rejects with `closed`. */
  readonly signal?: AbortSignal | undefined;
  /** That of this machine unless given. */
  readonly platform?: NodeJS.Platform;
}

/** How far a program is that is waited for. */
export interface Waiting {
  readonly seconds: number;
  /** Whether it has connected: then it loads the model. */
  readonly isConnected: boolean;
  /** It has an order, and `seconds` count from its last word. */
  readonly isAtWork: boolean;
  /** The file of all that it writes. */
  readonly output: string;
}

/** What an order has come to so far. */
export interface Progress {
  readonly steps: number;
  /** The mean over these steps; 0 before the first. */
  readonly loss: number;
  /** Tokens of text, or samples. */
  readonly tokens: number;
}

export interface Trained extends Progress {
  /** Steps that were not taken since they were not finite. */
  readonly skipped: number;
  /** All values are finite, and the files `parameters` and `trained` may trade names. */
  readonly movable?: boolean;
}

/** One life of a program that trains. After any `TrainerError` it is over. */
export interface Trainer extends Omit<Ready, 'kind' | 'evaluates' | 'saves'> {
  /** One order at a time. Throws `TrainerError` `ended`, `silent`, `nonsense`, `refused`, `closed`. */
  train(order: TrainOrder, onProgress?: (progress: Progress) => void): Promise<Trained>;
  /** The loss of some samples; the gradient is where an order's parameters are. Throws as `train`. */
  gradient(order: GradientOrder): Promise<number>;
  /** The mean loss of some samples; the sum of their clipped gradients is in `trained`. Throws as `train`. */
  clip(order: ClipOrder): Promise<number>;
  /** Present if it evaluates. The number of values of each output; `undefined` if it declines. Throws as `train`. */
  evaluate?(order: EvaluateOrder): Promise<readonly number[] | undefined>;
  /** Ends the order under way after the present step. Unless `keepsDeadline`, a slow step ends the trainer. */
  stop(keepsDeadline?: boolean): void;
  /** Present if it saves its state on request. Call it between two orders. */
  save?(): void;
  /** Lets the program keep what it needs, and ends it with all that it has started. */
  close(onSaving?: (bytes: number) => void): Promise<void>;
}

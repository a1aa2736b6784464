import type { RunConfigInput } from '@murmuration/base';
import type { FrozenValues, Model } from '@murmuration/graph';

/** A run's training graph, initial weights and data format. */
export interface RunModel {
  /** A training model: its parameters and frozen weights are inputs. */
  readonly graph: Model;
  /** θ₀; drawn from the run's seed or nonce by the graph's declarations if absent. */
  readonly parameters?: Float32Array;
  /** Whether `parameters` are a random initialization. Such a run has format 6. */
  readonly isRandom?: boolean;
  /** The parameters from this index on are each peer's own part. */
  readonly localFrom?: number;
  /** Blocks compute the output layer from the sites' class sums. */
  readonly probe?: RunConfigInput['probe'];
  /** The weights that never train: how many values, and their blob. */
  readonly frozen?: { readonly values: number; readonly blob: Uint8Array };
  /** In the place of `parameters` and `frozen`: the same values, read from a file while the run is founded. */
  readonly onDisk?: {
    readonly parameters?: () => Iterable<Float32Array>;
    readonly frozen: FrozenValues;
  };
  readonly data: RunConfigInput['data'];
  /** The bytes of the `tokenizer.json` that `data` names, if it names one. */
  readonly tokenizer?: Uint8Array;
}

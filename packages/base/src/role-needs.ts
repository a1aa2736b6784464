/** What a peer needs of its machine, by its role and the sizes of the run's model. */
import { frozenBytes } from './run-config.ts';
import type { RunConfig } from './run-schema.ts';

/** `training` runs the inner steps in its own engine, `external-trainer` has a program such as PyTorch run them. */
export type Role = 'observer' | 'external-trainer' | 'training';

/** From a run's settings, or from a checkpoint's header. */
export interface RunSizes {
  /** Trainable parameters. */
  readonly parameters: number;
  /** Whether θ₀ is a blob. Otherwise each peer draws it from a seed. */
  readonly hasInitialBlob: boolean;
  readonly frozenValues: number;
  readonly frozenBytes: number;
  /** The largest delta. */
  readonly deltaBytes: number;
}

/** In bytes. Training data, activations and an external trainer's own memory are not included. */
export interface RoleNeeds {
  readonly memoryBytes: number;
  /** With θ on disk, which only an observer can have. */
  readonly memoryBytesMin: number;
  /** The weights that a newcomer downloads. */
  readonly downloadBytes: number;
  /** These, snapshots, checkpoints and a trainer's exchange files. Old deltas are removed when space runs out. */
  readonly diskBytes: number;
  /** Per round, at most, on average over the peers that train. */
  readonly sentBytes: number;
  readonly receivedBytes: number;
}

/** A peer's two processes, without a model. */
export const processesBytes = 400e6;
const observerOnDiskBytes = 1e9;
/** Beside θ on disk, the deltas of so many rounds are in memory, with what undoes them (benchmark `large`). */
const roundsInMemory = 4;

/** Bytes per trainable parameter. Two checkpoints and two snapshots are kept; the exchange files take 8. */
const perParameter: Readonly<Record<Role, { readonly memory: number; readonly disk: number }>> = {
  observer: { memory: 4.5, disk: 2 * 4 + 2 * 4 },
  'external-trainer': { memory: 9, disk: 2 * 12 + 2 * 4 + 8 },
  training: { memory: 26, disk: 2 * 20 + 2 * 4 },
};

export const sizesOfRun = ({ initial, model: { frozen }, delta }: RunConfig): RunSizes => ({
  parameters: initial.parameters,
  hasInitialBlob: initial.seed === undefined,
  frozenValues: frozen?.values ?? 0,
  frozenBytes: frozen ? frozenBytes(frozen) : 0,
  deltaBytes: delta.blobBytesMax,
});

/** `trainers`: the peers that send a delta in each round, this one included unless it is an observer. */
export function roleNeeds(sizes: RunSizes, role: Role, trainers: number = 2): RoleNeeds {
  const { parameters, hasInitialBlob, frozenBytes, deltaBytes } = sizes;
  const { memory, disk } = perParameter[role];
  const trains = role !== 'observer';
  const memoryBytes = processesBytes + Math.ceil(memory * parameters) + (trains ? frozenBytes : 0);
  const downloadBytes = frozenBytes + (hasInitialBlob ? Float32Array.BYTES_PER_ELEMENT * parameters : 0);
  const receivedBytes = (trains ? trainers - 1 : trainers) * deltaBytes;
  const onDiskBytes = Math.max(observerOnDiskBytes, processesBytes + roundsInMemory * receivedBytes);
  return {
    memoryBytes,
    memoryBytesMin: trains ? memoryBytes : Math.min(memoryBytes, onDiskBytes),
    downloadBytes,
    diskBytes: downloadBytes + disk * parameters,
    sentBytes: trains ? receivedBytes : 0,
    receivedBytes,
  };
}

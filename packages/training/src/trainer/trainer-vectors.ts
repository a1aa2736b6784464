/**
 * θ_local between the engine and a trainer. An order begins with what is in the file `parameters`, and its answer lies in
 * `trained`. Blocks, deltas and snapshots change θ_local meanwhile: then the difference between the two files is added.
 */
import type { TensorSlot } from '@murmuration/base';
import { readArray, writeArrays } from '@murmuration/trainer';
import { exchangedValues } from '../defaults.ts';
import type { OptimizerMemory } from '../optimizers/optimizer.ts';
import type { SharedVectors } from '../steps/learner.ts';

export interface VectorFiles {
  readonly parameters: string;
  readonly trained: string;
  /** Absent where the run shares no second moments. */
  readonly moments?: string;
}

/** Second moments that peers share, and which parameters have some, in this order. */
export interface TrainerMoments {
  readonly values: Float32Array;
  readonly slots: readonly TensorSlot[];
  /** A trainer has said them in this life of the engine. */
  areKnown: boolean;
}

interface VectorsInit {
  readonly files: VectorFiles;
  readonly memory: OptimizerMemory;
  readonly moments: TrainerMoments | undefined;
}

/** What the trainer has to hear of before its next steps. */
export interface Changes {
  readonly changed: boolean;
  readonly fresh: boolean;
  readonly moments: boolean;
}

const none: Changes = { changed: false, fresh: false, moments: false };

export class TrainerVectors implements SharedVectors {
  readonly isRemote = false;
  readonly #init: VectorsInit;
  #changes: Changes = { ...none, changed: true };
  /** Whether what is being trained leads on from what was given up. */
  #isGivenUp = false;

  constructor(init: VectorsInit) {
    this.#init = init;
  }

  async pull(): Promise<void> {}

  push(what: 'parameters' | 'moments' | 'all'): void {
    this.note({ changed: what !== 'moments', moments: what === 'moments', fresh: what === 'all' });
  }

  discard(): void {
    this.#isGivenUp = true;
  }

  /** The trainer has not heard of these, or has forgotten them. */
  note({ changed, fresh, moments }: Changes): void {
    const before = this.#changes;
    this.#changes = {
      changed: before.changed || changed,
      fresh: before.fresh || fresh,
      moments: (before.moments || moments) && !fresh,
    };
  }

  /**
   * Has `give` tell an order, which the trainer begins at once. What it must read is in the files before; where it goes on
   * with what it has, they are written while it trains.
   */
  begin<Answer>(give: (changes: Changes) => Answer): Answer {
    const changes = this.#changes;
    this.#changes = none;
    this.#isGivenUp = false;
    const { files, memory } = this.#init;
    const write = (): unknown => writeArrays(files.parameters, [memory.parameters]);
    if (changes.moments) this.#writeMoments();
    if (changes.changed) write();
    const answer = give(changes);
    if (!changes.changed) write();
    return answer;
  }

  /** Gives the trainer others, which are not trained: the next order begins with θ_local again. */
  lend(parameters: Float32Array): void {
    this.note({ changed: true, fresh: false, moments: false });
    writeArrays(this.#init.files.parameters, [parameters]);
  }

  /** Takes in what an order has trained, unless that leads on from what was given up, or is not finite. */
  takeIn(steps: number): 'taken' | 'given-up' | 'not-finite' {
    if (this.#isGivenUp) return 'given-up';
    if (steps === 0) return 'taken';
    const { files, memory } = this.#init;
    const { parameters: local } = memory;
    const trained = new Float32Array(Math.min(local.length, exchangedValues));
    const start = this.#changes.changed ? new Float32Array(trained.length) : undefined;
    if (!this.#isFinite(trained)) return 'not-finite';
    for (let at = 0; at < local.length; at += trained.length) {
      const ours = local.subarray(at, at + trained.length);
      readArray(files.trained, trained.subarray(0, ours.length), 4 * at);
      if (start) {
        readArray(files.parameters, start.subarray(0, ours.length), 4 * at);
        addDifference(ours, start, trained);
      } else ours.set(trained.subarray(0, ours.length));
    }
    memory.step += steps;
    if (!this.#changes.moments) this.#readMoments();
    return 'taken';
  }

  #isFinite(piece: Float32Array): boolean {
    const { files, memory } = this.#init;
    const { length } = memory.parameters;
    let sum = 0;
    for (let at = 0; at < length && sum === 0; at += piece.length) {
      const values = piece.subarray(0, length - at);
      readArray(files.trained, values, 4 * at);
      // 0 for a number, and not a number for all else.
      for (let i = 0; i < values.length; i++) sum += 0 * (values[i] as number);
    }
    return sum === 0;
  }

  #writeMoments(): void {
    const { files, memory, moments } = this.#init;
    if (!files.moments || !moments) return;
    const all = new Float32Array(memory.parameters.length);
    let from = 0;
    for (const { offset, length } of moments.slots) {
      all.set(moments.values.subarray(from, from + length), offset);
      from += length;
    }
    writeArrays(files.moments, [all]);
  }

  #readMoments(): void {
    const { files, moments } = this.#init;
    if (!files.moments || !moments) return;
    let from = 0;
    for (const { offset, length } of moments.slots) {
      readArray(files.moments, moments.values.subarray(from, from + length), 4 * offset);
      from += length;
    }
    moments.areKnown = true;
  }
}

/** Where ours has not changed since the start, it becomes exactly what was trained. */
function addDifference(ours: Float32Array, start: Float32Array, trained: Float32Array): void {
  for (let i = 0; i < ours.length; i++) {
    const value = ours[i] as number;
    const before = start[i] as number;
    const after = trained[i] as number;
    ours[i] = value === before ? after : value + (after - before);
  }
}

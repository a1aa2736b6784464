/** A trainer's second moments, which stay in their file: the engine holds only their factors, and one tensor at a time. */
import type { TensorSlot } from '@murmuration/base';
import { readArray, TrainerError, writeArray } from '@murmuration/trainer';
import {
  factorCount,
  factorMoments,
  type MomentTensor,
  multiplyFactors,
} from '../optimizers/factored-moments.ts';
import type { SecondMoments } from '../steps/common-moments.ts';

interface TrainerMomentsInit {
  readonly file: string;
  /** Where each of the `tensors` lies in the file. */
  readonly slots: readonly TensorSlot[];
  readonly tensors: readonly MomentTensor[];
}

interface Part {
  /** In the file, in bytes. */
  readonly position: number;
  readonly tensor: readonly [MomentTensor];
  /** Scratch space of the tensor's size. */
  readonly values: Float32Array;
  /** The index of its first factor. */
  readonly first: number;
}

export class TrainerMoments implements SecondMoments {
  readonly #init: TrainerMomentsInit;
  /** A trainer has written them in this life of the engine. */
  areKnown = false;
  /** The last order wrote them. */
  #isCurrent = false;
  /** Those of all peers, until the next order takes them along. */
  #heard: { readonly factors: Float32Array; readonly scale: number } | undefined;

  constructor(init: TrainerMomentsInit) {
    this.#init = init;
  }

  /** Nothing where the file is outdated, or cannot be read: the trainer then starts again, with a new one. */
  factor(): Float32Array | undefined {
    const heard = this.#heard;
    if (heard) return heard.factors.map((value) => value * heard.scale);
    if (!this.#isCurrent) return undefined;
    const factors = new Float32Array(factorCount(this.#init.tensors));
    try {
      for (const { position, tensor, values, first } of this.#parts()) {
        readArray(this.#init.file, values, position);
        factors.set(factorMoments(values, tensor, 1), first);
      }
    } catch (error) {
      if (error instanceof TrainerError) return undefined;
      throw error;
    }
    return factors;
  }

  replace(factors: Float32Array, weight: number): void {
    this.#heard = { factors: factors.slice(), scale: 1 / weight };
  }

  /** Writes what `replace` was given, for the order that begins. Throws `TrainerError` `disk`. */
  write(): void {
    if (!this.#heard) return;
    const { factors, scale } = this.#heard;
    for (const { position, tensor, values, first } of this.#parts()) {
      multiplyFactors(factors.subarray(first), tensor, scale, values);
      writeArray(this.#init.file, values, position);
    }
  }

  /** The trainer has finished an order, after which nothing was heard. `isWritten`: the file has its own moments. */
  answered(isWritten: boolean): void {
    this.#heard = undefined;
    this.areKnown ||= isWritten;
    this.#isCurrent = isWritten;
  }

  *#parts(): Generator<Part> {
    const { slots, tensors } = this.#init;
    const scratch = new Float32Array(Math.max(0, ...slots.map(({ length }) => length)));
    let first = 0;
    for (const [index, { offset, length }] of slots.entries()) {
      const tensor = [{ ...(tensors[index] as MomentTensor), at: 0 }] as const;
      yield {
        position: offset * scratch.BYTES_PER_ELEMENT,
        tensor,
        values: scratch.subarray(0, length),
        first,
      };
      first += factorCount(tensor);
    }
  }
}

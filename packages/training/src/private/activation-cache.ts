/**
 * Each privacy unit's newest sample after the frozen lower layers. That is as confidential as the data, so it stays in memory.
 * Whether a sample is cached shows in a step's work, and must therefore depend on its own unit alone: each has the same room.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Inputs } from '@murmuration/datasets';
import type { Cut, LowerLayers } from '../graph/lower-layers.ts';
import type { Sequence } from '../graph/passes.ts';

export interface UnitSample extends Sequence {
  /** The index of its privacy unit. */
  readonly unit: number;
}

interface ActivationCacheInit extends Pick<Cut, 'name' | 'width'> {
  readonly compute: LowerLayers;
  readonly bytesMax: number;
  /** The declared or noisy number of units. */
  readonly plannedUnits: number;
}

export class ActivationCache {
  readonly #init: ActivationCacheInit;
  readonly #entries = new Map<number, { readonly sample: UnitSample; readonly values: Float32Array }>();

  constructor(init: ActivationCacheInit) {
    this.#init = init;
  }

  has({ unit, tokens, targets }: UnitSample): boolean {
    const cached = this.#entries.get(unit)?.sample;
    return isDeepStrictEqual([cached?.tokens, cached?.targets], [tokens, targets]);
  }

  /** The further input of the upper layers, for the sample's pass. */
  async activationsOf(sample: UnitSample, pass: Inputs): Promise<Inputs> {
    const { name, width, compute, bytesMax, plannedUnits } = this.#init;
    const values = (this.has(sample) && this.#entries.get(sample.unit)?.values) || (await compute(pass));
    // A peer with more than twice the planned units is warned that its count is wrong.
    const entriesMax = 2 * plannedUnits;
    if (values.byteLength <= bytesMax / entriesMax && this.#entries.size < entriesMax)
      this.#entries.set(sample.unit, { sample, values });
    return { [name]: { type: 'float32', shape: [values.length / width, width], data: values } };
  }
}

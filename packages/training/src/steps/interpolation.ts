/**
 * Steps on the data of some peers undo what the absent ones taught, and a model part of the way there is good at both
 * (Ilharco et al. 2022, "Patching open-vocabulary models by interpolating weights"). So while peers are absent, θ_local and the
 * deltas get only a share of the way. The peer withholds the rest, and makes its steps at θ_local + withheld. A lower
 * learning rate would not do, since it reaches the same end later.
 *
 * What is withheld follows all that moves θ_local in rounds with a delta of ours, not our own steps alone. Otherwise each
 * present peer would drift toward its own data. θ_local contains it only within a slice.
 */
import { interpolationShareMin } from '../defaults.ts';
import type { Job } from '../schedule/schedule.ts';
import type { Absence } from './absence.ts';
import type { SharedVectors } from './learner.ts';

export interface Withholding {
  withheld?: Float32Array | undefined;
}

/**
 * The share of the present peers, to a power. Nobody else's steps arrive without a quorum. After peers that have finished, a
 * newcomer would lose more than they keep.
 */
export function interpolationShareOf({ peers, isOffline, awaitsReturn }: Absence, power: number): number {
  if (!awaitsReturn) return 1;
  const absent = peers.filter(({ isGone }) => isGone || isOffline).length;
  return Math.max(interpolationShareMin, (1 - absent / (peers.length + 1)) ** power);
}

function addDifference(sum: Float32Array, factor: number, to: Float32Array, from: Float32Array): void {
  for (let i = 0; i < sum.length; i++)
    sum[i] = (sum[i] as number) + factor * ((to[i] as number) - (from[i] as number));
}

export class Interpolation {
  readonly #state: Withholding;
  readonly #local: Float32Array;
  readonly #vectors: SharedVectors;
  /** θ_local as far as `withheld` has followed it. */
  #followed: Float32Array | undefined;

  constructor(state: Withholding, local: Float32Array, vectors: SharedVectors) {
    this.#state = state;
    this.#local = local;
    this.#vectors = vectors;
  }

  /** θ_local has moved by the work of others alone. */
  skip(): void {
    this.#followed = undefined;
  }

  forget(): void {
    this.#state.withheld = this.#followed = undefined;
  }

  around<Steps extends Job>(steps: Steps, share: number): Steps {
    if (share < 1) return { ...steps, slice: () => this.#slice(steps, share) };
    this.forget();
    return steps;
  }

  async #slice(steps: Job, share: number): ReturnType<Job['slice']> {
    const local = this.#local;
    this.#state.withheld ??= new Float32Array(local.length);
    const { withheld } = this.#state;
    const followed = this.#followed ?? new Float32Array(local.length);
    const move = (sign: 1 | -1): void => {
      for (let i = 0; i < local.length; i++) local[i] = (local[i] as number) + sign * (withheld[i] as number);
      followed.set(local);
      this.#followed = followed;
      this.#vectors.push('parameters');
    };
    await this.#vectors.pull('parameters');
    if (this.#followed) addDifference(withheld, 1 / share - 1, local, followed);
    move(1);
    try {
      return await steps.slice();
    } finally {
      await this.#vectors.pull('parameters');
      // Work that was given up has taken θ_local back already.
      if (this.#state.withheld) {
        addDifference(withheld, 1 - share, local, followed);
        move(-1);
      }
    }
  }
}

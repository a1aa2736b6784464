import { recentRoundsMax } from './defaults.ts';

export interface Snapshot {
  readonly round: number;
  readonly parameters: Float32Array;
}

/** The shared parameters of the last few rounds: by the time that a peer is known to be gone, others have overwritten its work. */
export class RecentRounds {
  readonly #kept: Snapshot[] = [];

  add({ round, parameters }: Snapshot): void {
    const count = Math.min(recentRoundsMax.count, Math.floor(recentRoundsMax.bytes / parameters.byteLength));
    if (count < 2 || this.#kept.at(-1)?.round === round) return;
    const copy =
      (this.#kept.length >= count && this.#kept.shift()?.parameters) || new Float32Array(parameters.length);
    copy.set(parameters);
    this.#kept.push({ round, parameters: copy });
  }

  /** The oldest that includes a round. It is valid until the next `add`. */
  at(last: number): Snapshot | undefined {
    return this.#kept.find(({ round }) => round >= last);
  }
}

/**
 * How many values of each chunk a delta contains: as many as the run allows, the network carries and peers can decode.
 * A delta is uploaded a few times, and must have arrived when half of the next round's inner steps are done. The
 * measured rate ends at the receivers, so a peer with a slow downlink lowers the k of those that it fetches from. What a
 * delta omits stays in the residual. Second moments, due now and then, come on top.
 */
import type { RunConfig } from '@murmuration/base';
import { deltaBytesMax } from '@murmuration/delta';
import type { Uplink } from '@murmuration/network';
import {
  decodedValuesPerSecond,
  decodingKMin,
  decodingShare,
  densityRise,
  shortRoundMs,
  uplinkShare,
} from './defaults.ts';

/** What a peer knows of its rounds. */
export interface RoundPace {
  /** Absent until it is measured. */
  readonly bytesPerSecond: number | undefined;
  /** Times that a delta goes up our line. */
  readonly copies: number;
  /** Deltas of a round, which every peer decodes; 1 unless given. */
  readonly deltas?: number;
  /** The inner steps of one round; absent: nothing changes. */
  readonly trainingMs: number | undefined;
}

/**
 * The k of the next delta: the largest one within the run's bounds that is uploaded and decoded in time, the smallest one
 * when none is. It falls at once; it rises by half or more, or to the run's largest, so that it does not follow
 * every gust of the measurement.
 */
export function chooseK(
  run: Pick<RunConfig, 'delta' | 'initial' | 'pools'>,
  current: number,
  { bytesPerSecond, copies, deltas = 1, trainingMs }: RoundPace,
): number {
  if (trainingMs === undefined) return current;
  const { k: kMax, kMin, bits, chunk } = run.delta;
  const seconds = Math.max(trainingMs, shortRoundMs, run.pools?.roundMs ?? 0) / 1_000;
  const bytesMax = ((bytesPerSecond ?? Number.POSITIVE_INFINITY) * uplinkShare * seconds) / copies;
  const valuesMax = (decodedValuesPerSecond * decodingShare * seconds) / deltas;
  const decodable = Math.max(decodingKMin, Math.floor((valuesMax * chunk) / run.initial.parameters));
  let [fits, tooMany] = [kMin, Math.min(kMax, decodable) + 1];
  while (tooMany - fits > 1) {
    const k = Math.floor((fits + tooMany) / 2);
    if (deltaBytesMax(run.initial.parameters, { k, bits }) <= bytesMax) fits = k;
    else tooMany = k;
  }
  const rises = bytesPerSecond !== undefined && (fits === kMax || fits >= densityRise * current);
  return fits < current || rises ? fits : current;
}

/** Follows a peer's rounds and its uplink. */
export class Density {
  readonly #run: Pick<RunConfig, 'delta' | 'initial' | 'pools'>;
  #k: number;
  #deltaBytes = 0;
  #servedBytes = 0;

  constructor(run: Pick<RunConfig, 'delta' | 'initial' | 'pools'>) {
    this.#run = run;
    this.#k = run.delta.k;
  }

  /** The k of the delta that is due. `peers` are connected: each pulls at most once what we have made. */
  next(
    { bytesPerSecond, servedBytes }: Uplink,
    peers: number,
    trainingMs: number | undefined,
    deltas = 1,
  ): number {
    const pulled = this.#deltaBytes > 0 ? (servedBytes - this.#servedBytes) / this.#deltaBytes : peers;
    const copies = Math.max(1, Math.min(peers, pulled));
    this.#servedBytes = servedBytes;
    this.#k = chooseK(this.#run, this.#k, { bytesPerSecond, copies, deltas, trainingMs });
    return this.#k;
  }

  /** A delta was made. */
  note(deltaBytes: number): void {
    this.#deltaBytes = deltaBytes;
  }
}

import { second } from '@murmuration/base';
import type { DownloadProgress } from '@murmuration/network';
import { progressEveryMs, rateWindowMs } from '../defaults.ts';

/** How far a download is. */
export interface DownloadReport {
  /** Those of earlier attempts included. */
  readonly bytes: number;
  readonly size: number;
  /** Peers that have sent a part in the last 10 s. */
  readonly sources: number;
  /** Over the last 10 s; absent at first. */
  readonly bytesPerSecond?: number;
  readonly secondsLeft?: number;
}

interface Sample {
  readonly timeMs: number;
  readonly bytes: number;
  readonly bytesFrom: DownloadProgress['bytesFrom'];
}

/** Turns the progress of each chunk into a report a second, and one at the end. */
export class DownloadMeter {
  readonly #samples: Sample[] = [];

  report(
    { size, bytesHere: bytes, bytesFrom }: DownloadProgress,
    timeMs: number,
  ): DownloadReport | undefined {
    const last = this.#samples.at(-1);
    if (last && timeMs - last.timeMs < progressEveryMs && bytes < size) return undefined;
    while (timeMs - (this.#samples[1]?.timeMs ?? timeMs) >= rateWindowMs) this.#samples.shift();
    const [first] = this.#samples;
    this.#samples.push({ timeMs, bytes, bytesFrom: new Map(bytesFrom) });
    const sources = [...bytesFrom].filter(([peer, sent]) => sent !== first?.bytesFrom.get(peer)).length;
    if (!first || timeMs === first.timeMs || bytes <= first.bytes) return { bytes, size, sources };
    const bytesPerSecond = Math.ceil(((bytes - first.bytes) * second) / (timeMs - first.timeMs));
    return { bytes, size, sources, bytesPerSecond, secondsLeft: Math.ceil((size - bytes) / bytesPerSecond) };
  }
}

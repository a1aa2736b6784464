/** What a peer notes of each certified round, for whoever looks at the run later. */
import type { PeerId } from '@murmuration/base';
import { meanLoss, type Report, saidLoss } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import type { TimeUse } from '@murmuration/training';

/** A round as this peer saw it. */
export interface RoundMetrics {
  readonly round: number;
  /** When the peer heard that it is certified. */
  readonly timeMs: number;
  /** Of all contributions. */
  readonly tokens: number;
  /** The mean training loss of those of its peers that say it: of text in nats per byte. */
  readonly meanLoss: number | undefined;
  /** Of this peer's contribution, if it has one and says it: nats per byte of text. */
  readonly loss: number | undefined;
}

type Certified = Extract<Report, { readonly kind: 'certified' }>;

/** `time`: the engine's since it began to train; its utilisation is noted with own contributions. */
export function putRoundMetrics(
  store: Pick<Store, 'putMetric'>,
  { height, contributions }: Certified,
  own: { readonly self: PeerId; readonly time: TimeUse | undefined },
): void {
  const timeMs = Date.now();
  const put = (name: string, value: number): void => store.putMetric({ height, name, value, timeMs });
  const tokens = contributions.reduce((sum, each) => sum + each.tokens, 0);
  put('tokens', tokens);
  const mean = meanLoss(contributions);
  if (mean !== undefined) put('mean-loss', mean);
  const ours = contributions.filter(({ author }) => author === own.self);
  for (const loss of ours.map(saidLoss)) if (loss !== undefined) put('loss', loss);
  const { trainingSeconds = 0, wallSeconds = 0 } = own.time ?? {};
  if (ours.length > 0 && wallSeconds > 0) put('utilisation', trainingSeconds / wallSeconds);
}

/**
 * All rounds from `from` on, as far as they were noted, the oldest first. A peer that slept hears of those of its absence
 * when it returns.
 */
export function roundMetrics(store: Pick<Store, 'metrics'>, from = 0): readonly RoundMetrics[] {
  const valuesOf = (name: string): ReadonlyMap<number, number> =>
    new Map(store.metrics(name, from).map(({ height, value }) => [height, value]));
  const [losses, meanLosses] = [valuesOf('loss'), valuesOf('mean-loss')];
  return store.metrics('tokens', from).map(({ height, value, timeMs }) => ({
    round: height,
    timeMs,
    tokens: value,
    meanLoss: meanLosses.get(height),
    loss: losses.get(height),
  }));
}

/** Marks rounds whose distance in time from the round before is not how long they took. */
export class RoundTiming {
  #untimedUntil: number | undefined;

  /** `newest`: the highest round that is known to be certified; the round after a catching up is seen only in part. */
  note(store: Pick<Store, 'putMetric'>, height: number, newest: number): void {
    this.#untimedUntil = newest > height + 1 ? newest + 1 : (this.#untimedUntil ?? height);
    if (height <= this.#untimedUntil)
      store.putMetric({ height, name: 'untimed', value: 1, timeMs: Date.now() });
  }
}

/** From `from` on: the first round after each start, and those with which the peer caught up. */
export const untimedRounds = (store: Pick<Store, 'metrics'>, from: number): ReadonlySet<number> =>
  new Set(store.metrics('untimed', from).map(({ height }) => height));

/** What a peer notes of each certified round, for whoever looks at the run later. */
import type { PeerId } from '@murmuration/base';
import { meanLoss, type Report, saidLoss } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import type { TimeUse } from '@murmuration/training';
import type { EngineAttachment, EngineScope } from '../running/engine-attachment.ts';

/** The token count and training losses that this peer recorded for a round. */
export interface RoundMetrics {
  readonly round: number;
  /** When this peer recorded the round as certified. */
  readonly timeMs: number;
  /** Of all contributions. */
  readonly tokens: number;
  /** The mean training loss over the peers that report one; in nats per byte for text. */
  readonly meanLoss: number | undefined;
  /** This peer's training loss, if it contributed and reported one; in nats per byte for text. */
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
 * Returns the recorded metrics from round `from` on, oldest first. A peer records the rounds that it missed when it
 * catches up.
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

/** Returns the rounds from `from` on without a meaningful duration: the first after each start, and catch-up rounds. */
export const untimedRounds = (store: Pick<Store, 'metrics'>, from: number): ReadonlySet<number> =>
  new Set(store.metrics('untimed', from).map(({ height }) => height));

export function attachRoundMetrics({ self, store, view, progress }: EngineScope): EngineAttachment {
  const timing = new RoundTiming();
  return {
    onReport(report) {
      if (report.kind !== 'certified') return;
      const { known, behind } = view();
      timing.note(store, report.height, known + behind);
      putRoundMetrics(store, report, { self, time: progress()?.time });
    },
  };
}

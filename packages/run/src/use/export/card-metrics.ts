/** The metrics of a model card. A peer evaluates only some rounds, so those of the exported one may have to be measured. */
import { dataSettingsOf } from '@murmuration/base';
import type { MeasuredRound, OfflineRun, RoundReport } from '@murmuration/peer';

/** The metrics on the peer's validation split, or on the evaluation set with the name `set`. */
export interface MeasuredMetrics extends RoundReport {
  readonly set?: string;
}

export interface CardMetrics {
  readonly heldOut?: MeasuredRound;
  readonly metrics?: readonly MeasuredMetrics[];
}

/**
 * Of the engine's round, on the samples that the peer evaluates during training. Data that are unreadable or protected by now
 * have none, and neither has a peer or a run with differential privacy or secure aggregation.
 */
export async function cardMetrics({ run, store, engine, round }: OfflineRun): Promise<CardMetrics> {
  const peer = await import('@murmuration/peer');
  if (round === 0 || peer.hasHadPrivacy(store) || run.privacy?.asked || run.sites) return {};
  const saved = peer.savedConfig(store);
  const { data = [], evaluate = [] } = saved;
  const metrics: MeasuredMetrics[] = [];
  let heldOut: MeasuredRound | undefined;
  for (const set of [undefined, ...peer.evaluationSets(evaluate)]) {
    const reports = peer.keptReports(store, set?.path);
    const named = set && { set: set.name };
    const kept = reports.find((report) => report.round === round);
    if (kept) metrics.push({ ...named, ...kept });
    if (kept || reports.length === 0) continue;
    const samples = set ? { data: [set.path], part: 'all' as const } : { data, part: 'held-out' as const };
    if (await peer.protectedAmong(store, samples.data, dataSettingsOf(saved))) continue;
    const found = await engine
      .evaluate({ ...dataSettingsOf(saved), ...samples, bytesMax: peer.measuredBytes(store) })
      .catch(() => undefined);
    const report = found && peer.reportOf(found);
    if (report) metrics.push({ ...named, round, ...report });
    if (report && !set) heldOut = { round, loss: found.loss };
  }
  return { ...(heldOut && { heldOut }), ...(metrics.length > 0 && { metrics }) };
}

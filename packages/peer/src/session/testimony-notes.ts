/** What this peer says beside its next contribution, in runs that are open to strangers. */
import { sampleKindOf } from '@murmuration/base';
import type { Scores } from '@murmuration/protocol';
import type { EngineAttachment, EngineScope } from '../running/engine-attachment.ts';
import { DeltaScores } from './delta-scores.ts';
import { withdrawnCount } from './probe-watch.ts';

/** A power of two: how much text there is, to the nearest half. */
const powerOfTwo = (tokens: number): number => 2 ** Math.floor(Math.log2(Math.max(1, tokens)));

/** Within 5 % of the count. */
const twoDigits = (count: number): number => Number(Math.max(1, count).toPrecision(2));

export function declaredSizeOf({ run, state }: Pick<EngineScope, 'run' | 'state'>): number {
  const { documents, samples, privacy } = state;
  const perSample = sampleKindOf(run.data).unitsPerSample(run.data);
  const rounded = run.aggregation.weights === 'samples' ? twoDigits : powerOfTwo;
  // With differential privacy each unit counts as one sample, and their number is a declared or noisy one.
  const size = privacy
    ? privacy.plannedUnits * perSample
    : (documents?.tokens ?? (samples?.count ?? 0) * perSample);
  return rounded(run.probe ? Math.max(withdrawnCount + 1, size) : size);
}

/** The size of its data, and its scores of others' deltas. Scores are sent once. */
export function attachTestimony(scope: EngineScope): EngineAttachment {
  const { engine, store, view } = scope;
  let scores: Scores | null = null;
  const scorer = new DeltaScores(scope, { engine, store, onScores: (found) => (scores = found) });
  return {
    beforeEffect(effect) {
      if (effect.kind === 'settle' && effect.applied) void scorer.settled(effect.block, view().known);
    },
    onAnnounce() {
      const testimony = { text: declaredSizeOf(scope), scores };
      scores = null;
      return testimony;
    },
  };
}

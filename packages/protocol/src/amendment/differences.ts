/** R605: How a successor's settings differ, and what a peer does about each difference. */

import {
  choicesOfRun,
  conflictIn,
  encodeCbor,
  type RunConfig,
  skippedRoundsOf,
  strangersVersion,
} from '@murmuration/base';
import { equals } from 'uint8arrays/equals';

export interface SettingChange {
  /** Such as `inner.learningRate`. */
  readonly setting: string;
  /** `null`: absent. */
  readonly before: unknown;
  readonly after: unknown;
  /** Peers follow by themselves, after their owners' consent, or never. */
  readonly follow: 'automatic' | 'consent' | 'never';
}

const derived = /^(protocol|follows|delta\.blobBytesMax|trusted\.minPeers)\b/;
/** Data directories and checkpoints depend on these. */
const fixed =
  /^(model|data|batch|seed|initial|sites|study|partOf|snapshotEvery|inner\.optimizer\.kind|delta\.(shift|moments|statistics|localFrom))\b/;
/** Any other setting needs consent, also one that is added later. */
const automatic =
  /^(inner|outer|round|rounds|pools\.(roundMs|anonymousShare)|trusted\.alwaysOn|delta\.(k|kMin|bits|feedback|ahead))\b/;

const signers = /^(founders|spares|invitationSignatures)$/;

function followOf(setting: string, run: RunConfig, { aggregation }: RunConfig): SettingChange['follow'] {
  if (fixed.test(setting)) return 'never';
  // Founders decide who gets the deltas, but in a public run anybody does.
  if (signers.test(setting) && run.pools) return 'automatic';
  if (setting !== 'aggregation.weights') return automatic.test(setting) ? 'automatic' : 'consent';
  // From that format on, contributions have the size of the data as a power of two. `samples` makes it exact to 5 %.
  return aggregation.weights === 'samples' || run.protocol < strangersVersion ? 'consent' : 'automatic';
}

function leavesOf(value: unknown, path: readonly string[] = []): [string, unknown][] {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, [...path, key]))
    : [[path.join('.'), value ?? 'none']];
}

export function differencesOf(run: RunConfig, successor: RunConfig): readonly SettingChange[] {
  const [before, after] = [new Map(leavesOf(run)), new Map(leavesOf(successor))];
  // The last round moves by the skipped ones.
  if (run.rounds - skippedRoundsOf(run) === successor.rounds - skippedRoundsOf(successor))
    after.set('rounds', run.rounds);
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter(
      (setting) =>
        !derived.test(setting) &&
        !equals(encodeCbor(before.get(setting) ?? null), encodeCbor(after.get(setting) ?? null)),
    )
    .map((setting) => ({
      setting,
      before: before.get(setting) ?? null,
      after: after.get(setting) ?? null,
      follow: followOf(setting, run, successor),
    }));
}

/** Why a run of this kind has no successor. */
export const whyUnamendable = (run: RunConfig): string | undefined =>
  conflictIn({ ...choicesOfRun(run), amend: true })?.reason;

/** Why a run cannot progress: the one finding that `status`, `doctor` and the log report. */
import type { Finding } from './findings.ts';

/** The most specific cause first. */
const stallKinds = [
  'members-missing',
  'alone',
  'sites-missing',
  'too-few-peers',
  'no-trainer',
  'stalled',
  'amendment',
] as const;

/** A finding that explains why a run cannot progress. */
export type Stall = Extract<Finding, { kind: (typeof stallKinds)[number] }>;

/**
 * Returns the finding that blocks a run; `undefined` while the run progresses, and once it has ended or converged and
 * finished its secure sums.
 */
export const stallOf = (findings: readonly Finding[]): Stall | undefined =>
  stallKinds
    .flatMap((kind) => findings.filter((finding): finding is Stall => finding.kind === kind))
    .find((stall) => stall.kind !== 'members-missing' || stall.stops);

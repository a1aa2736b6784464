/** R160: What θ keeps of a probe, at its end: the run's progress, a record for each site, and the total of their sums. */
import { type PeerId, publicKeyOf } from '@murmuration/base';
import { type ProbeShape, sumsLength, tagOf } from './class-sums.ts';
import { curveLength } from './temperature.ts';

/** `waiting`: not all sites are ready to fine-tune. `done`: fine-tuning has ended, and is kept if `isTuned`. */
export const probeStages = ['waiting', 'tuning', 'done'] as const;

export const probeSitesMax = 256;

const progressKeys = [
  'version',
  'stage',
  'isTuned',
  'resets',
  'steps',
  'check',
  'gain',
  'best',
  'bestCheck',
] as const;

/**
 * `version` counts the changes of the sums, and `resets` the returns to the frozen encoder. `steps` counts blocks of
 * fine-tuning. `check` is the newest validation that all sites have made, and `gain` the sum of theirs.
 */
export type ProbeProgress = Record<(typeof progressKeys)[number], number>;

const siteKeys = ['reported', 'tunes', 'isReady', 'lastStep', 'check', 'gain'] as const;

/** `reported` is the version of the site's newest report. */
export interface ProbeSite extends Record<(typeof siteKeys)[number], number> {
  /** Tags of its public key, and of its sums. */
  readonly id: Float32Array;
  readonly tag: Float32Array;
  curve: Float32Array;
}

export interface ProbeState extends ProbeProgress {
  sites: ProbeSite[];
  readonly totals: Float32Array;
}

const tagLength = 2;
const siteLength = 2 * tagLength + siteKeys.length + curveLength;
const totalsAt = progressKeys.length + probeSitesMax * siteLength;

export const stateLength = (shape: ProbeShape): number => totalsAt + sumsLength(shape);

export const siteIdOf = (peer: PeerId): Float32Array => tagOf(publicKeyOf(peer));

const named = <Key extends string>(keys: readonly Key[], values: ArrayLike<number>): Record<Key, number> =>
  Object.fromEntries(keys.map((key, at) => [key, values[at] ?? 0])) as Record<Key, number>;

export const newSite = (id: Float32Array, tag: Float32Array, curve?: Float32Array): ProbeSite => ({
  id,
  tag,
  ...named(siteKeys, []),
  curve: curve ?? new Float32Array(curveLength),
});

/** Its arrays are views of `values`. All zeros are the state of a new run. */
export function readState(values: Float32Array): ProbeState {
  const sites: ProbeSite[] = [];
  for (let at = progressKeys.length; at < totalsAt && values[at] !== 0; at += siteLength) {
    const record = values.subarray(at, at + siteLength);
    sites.push({
      id: record.subarray(0, tagLength),
      tag: record.subarray(tagLength, 2 * tagLength),
      ...named(siteKeys, record.subarray(2 * tagLength)),
      curve: record.subarray(-curveLength),
    });
  }
  return { ...named(progressKeys, values), sites, totals: values.subarray(totalsAt) };
}

export function writeState(state: ProbeState): Float32Array {
  const values = new Float32Array(totalsAt + state.totals.length);
  values.set([
    ...progressKeys.map((key) => state[key]),
    ...state.sites.flatMap((site) => [
      ...site.id,
      ...site.tag,
      ...siteKeys.map((key) => site[key]),
      ...site.curve,
    ]),
  ]);
  values.set(state.totals, totalsAt);
  return values;
}

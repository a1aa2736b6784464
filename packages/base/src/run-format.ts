import { hasDigestLists } from './blob.ts';
import type { RunConfig, RunConfigInput } from './run-schema.ts';
import {
  bestRoundVersion,
  claimsVersion,
  fineTuningVersion,
  protocolVersion,
  scalesVersion,
  sparesVersion,
  strangersVersion,
  studyVersion,
  trustedVersion,
} from './version.ts';

/** What decides about the format of a run. */
type FormatSettings = {
  readonly [Key in
    | 'seed'
    | 'spares'
    | 'privacy'
    | 'scores'
    | 'evaluation'
    | 'trusted'
    | 'partOf'
    | 'sites'
    | 'recipe'
    | 'probe'
    | 'study'
    | 'follows'
    | 'pools'
    | 'fineTuning']?: unknown;
} & {
  readonly delta?: Partial<RunConfigInput['delta']>;
  readonly data?: RunConfigInput['data'];
  readonly model?: Partial<RunConfigInput['model']>;
  readonly initial?: Partial<RunConfigInput['initial']>;
  readonly aggregation?: {
    readonly [Key in 'rule' | 'before' | 'liars' | 'weights' | 'clipHistory']?: unknown;
  };
};

/** The largest number that settings before format 6 can have. */
const earlierCountMax = 2 ** 31;
/** The largest k before format 9. */
export const earlierKMax = 1_024;

/** Whether a run has a blob or a count that earlier formats cannot carry. */
function isLarge({ model, initial, delta }: FormatSettings): boolean {
  const { values = 0, bytes = 4 * values } = model?.frozen ?? {};
  const blobs = [4 * (initial?.parameters ?? 0), bytes];
  const counts = [values, delta?.blobBytesMax ?? 0, delta?.moments?.values ?? 0];
  return blobs.some(hasDigestLists) || counts.some((each) => each > earlierCountMax);
}

/** Whether a table has a setting that format 6 lacks. */
const isLaterTable = (data: FormatSettings['data']): boolean =>
  data?.kind === 'table' &&
  ((data.reading ?? data.patient ?? data.survival) !== undefined ||
    [data.label, ...data.columns].some((column) => 'missing' in column || 'nonnegative' in column));

/** The format that a run is founded with: that of the newest thing in its settings. */
export function formatFor(settings: FormatSettings): RunConfig['protocol'] {
  if (settings.aggregation?.clipHistory || 'restoreBest' in Object(settings.trusted)) return bestRoundVersion;
  if ('pixelRange' in Object(settings.data) || 'ordered' in Object(settings.study)) return scalesVersion;
  if ('resize' in Object(settings.data) || 'multiLabel' in Object(settings.data)) return scalesVersion;
  if (settings.data?.kind === 'table' && 'multiLabel' in settings.data.label) return scalesVersion;
  if (settings.recipe || settings.probe || settings.seed !== undefined) return scalesVersion;
  if ((settings.delta?.k ?? 0) > earlierKMax || settings.data?.kind === 'own') return scalesVersion;
  if (settings.data?.kind === 'speech') return scalesVersion;
  if (settings.study) return studyVersion;
  if (settings.fineTuning || settings.aggregation?.weights === 'samples') return fineTuningVersion;
  const { spares, privacy, scores, evaluation, trusted, partOf, delta, data, initial } = settings;
  if (
    settings.sites ||
    settings.follows ||
    settings.pools ||
    isLaterTable(data) ||
    'alwaysOn' in Object(trusted)
  )
    return fineTuningVersion;
  const { rule = 'mean', before, liars, weights } = settings.aggregation ?? {};
  const hasNames = data?.kind === 'table' || (data?.kind === 'arrays' && data.classes !== undefined);
  if (
    trusted ||
    partOf ||
    delta?.localFrom ||
    delta?.statistics ||
    hasNames ||
    initial?.random ||
    isLarge(settings)
  )
    return trustedVersion;
  const isForStrangers = rule !== 'mean' || [before, liars, weights, scores, evaluation].some(Boolean);
  if (isForStrangers) return strangersVersion;
  if (privacy) return claimsVersion;
  return spares ? sparesVersion : protocolVersion;
}

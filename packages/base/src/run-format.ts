import { hasDigestLists } from './blob.ts';
import type { RunConfig, RunConfigInput } from './run-schema.ts';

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

/**
 * The format of a run: that of the newest thing in its settings, as docs/protocol/README.md lists them. A higher one will
 * not do: a peer of 0.9.0 refuses it, and the id of an amended run follows from this number (R602).
 */
export function formatFor(settings: FormatSettings): RunConfig['protocol'] {
  if (settings.aggregation?.clipHistory || 'restoreBest' in Object(settings.trusted)) return 10;
  if ('pixelRange' in Object(settings.data) || 'ordered' in Object(settings.study)) return 9;
  if ('resize' in Object(settings.data) || 'multiLabel' in Object(settings.data)) return 9;
  if (settings.data?.kind === 'table' && 'multiLabel' in settings.data.label) return 9;
  if (settings.recipe || settings.probe || settings.seed !== undefined) return 9;
  if ((settings.delta?.k ?? 0) > earlierKMax || settings.data?.kind === 'own') return 9;
  if (settings.data?.kind === 'speech') return 9;
  if (settings.study) return 8;
  if (settings.fineTuning || settings.aggregation?.weights === 'samples') return 7;
  const { spares, privacy, scores, evaluation, trusted, partOf, delta, data, initial } = settings;
  if (
    settings.sites ||
    settings.follows ||
    settings.pools ||
    isLaterTable(data) ||
    'alwaysOn' in Object(trusted)
  )
    return 7;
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
    return 6;
  const isForStrangers = rule !== 'mean' || [before, liars, weights, scores, evaluation].some(Boolean);
  if (isForStrangers) return 5;
  if (privacy) return 4;
  return spares ? 3 : 1;
}

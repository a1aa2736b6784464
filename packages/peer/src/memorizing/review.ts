/** What an owner sees before choosing whether the model memorizes its data. It is never stored, logged or sent. */
import { once } from 'node:events';
import { dataSettingsOf, type RunConfig, tokenizerFileOf } from '@murmuration/base';
import { openRunTokenizer, readStudy } from '@murmuration/datasets';
import { surveyTexts, type TextSurvey } from '@murmuration/documents';
import type { Store } from '@murmuration/store';
import { reviewedSentences } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import type { PeerConfigInput } from '../peer-config.ts';

/** What `memorize: true` would reveal, and to whom. */
export interface DataReview extends TextSurvey {
  /** Who can get the model: holders of a secret link, anybody who finds the run, its volunteers, or users of a model with parts. */
  readonly audience: 'closed' | 'strangers' | 'pool' | 'part';
  /** The files that would be memorized, or else the paths of the data. */
  readonly files: readonly string[];
  /** The size of the study material, and a few of its sentences, or of `prompt → answer`. They may contain control characters. */
  readonly study?: {
    readonly passages: number;
    readonly conversations: number;
    readonly sentences: readonly string[];
    /** Estimated training time on one CPU core. */
    readonly minutes?: number;
  };
  /** Without `study`: why these data cannot be memorized. */
  readonly obstacle?: string;
}

/** Returns whether to memorize; only `true` for a review with `study` is consent. `signal` aborts when the peer stops. */
export type OnReview = (review: DataReview, signal: AbortSignal) => boolean | Promise<boolean>;

/** What matters of a run, which need not exist yet. */
interface ReviewedRun extends Pick<Parameters<typeof readStudy>[0], 'tokenizer' | 'context' | 'weights'> {
  readonly audience: DataReview['audience'];
  readonly replays: boolean;
}

export function audienceOf({
  part,
  pool,
  closed,
}: Readonly<Record<'part' | 'pool' | 'closed', unknown>>): DataReview['audience'] {
  if (part) return 'part';
  if (pool) return 'pool';
  return closed ? 'closed' : 'strangers';
}

export const noReplay = 'the run does not fine-tune a language model with KL regularization';

async function reviewStudy(
  config: PeerConfigInput,
  { audience, replays, ...encoding }: ReviewedRun,
): Promise<DataReview> {
  const { data: paths = [], role, privacy } = config;
  const without = (obstacle: string): DataReview => ({ audience, files: paths, obstacle });
  if (paths.length === 0 || role === 'observer') return without('this peer does not train');
  if (privacy) return without('differential privacy turns study material off');
  if (!replays) return without(noReplay);
  const {
    material,
    quotes,
    minutes,
    warnings = [],
    obstacle = '',
  } = await readStudy({ ...dataSettingsOf(config), ...encoding, paths, memorize: true });
  if (!material) return without(obstacle);
  const { files, passages, conversations } = material;
  return {
    audience,
    files,
    study: {
      passages,
      conversations,
      sentences: [...new Set(quotes?.(reviewedSentences))],
      ...(minutes && { minutes }),
    },
    ...(warnings.length > 0 && { warnings }),
  };
}

export async function reviewData(config: PeerConfigInput, run: ReviewedRun): Promise<DataReview> {
  const review = await reviewStudy(config, run);
  if (config.role === 'observer') return review;
  const survey = await surveyTexts(config.data ?? [], dataSettingsOf(config), config.privacy?.unit);
  const ofStudy = config.memorize === false ? [] : (review.warnings ?? []);
  const warnings = [...(survey.warnings ?? []), ...ofStudy];
  return { ...review, ...survey, ...(review.warnings && { warnings }) };
}

/** The store must have the run's tokenizer. */
export function tokenizerIn(
  store: Pick<Store, 'blobPath'>,
  data: RunConfig['data'],
): ReviewedRun['tokenizer'] {
  const named = tokenizerFileOf(data);
  return openRunTokenizer(data, named && store.blobPath(named.file));
}

export function reviewInRun(
  config: PeerConfigInput,
  { data, partOf, pools, fineTuning, model }: RunConfig,
  store: Pick<Store, 'blobPath'>,
  secret: Uint8Array | undefined,
): Promise<DataReview> {
  const review = data.kind === 'text' ? reviewData : reviewStudy;
  return review(config, {
    audience: audienceOf({ part: partOf, pool: pools, closed: secret }),
    replays: fineTuning !== undefined,
    tokenizer: tokenizerIn(store, data),
    weights: model.frozen?.values,
    context: data.kind === 'text' ? data.context : 0,
  });
}

/** Rejects when `signal` aborts, whatever the answer. */
export async function askOwner(
  onReview: OnReview,
  review: DataReview,
  signal: AbortSignal = new AbortController().signal,
): Promise<boolean> {
  signal.throwIfAborted();
  const answer = await Promise.race([once(signal, 'abort'), onReview(review, signal)]);
  signal.throwIfAborted();
  return answer === true && review.study !== undefined;
}

/** `memorize` is that of this start: privacy overrides a saved one. Throws `PeerError` `bad-settings`. */
export function checkMemorize({ memorize, privacy }: Pick<PeerConfigInput, 'memorize' | 'privacy'>): void {
  if (memorize && privacy)
    throw new PeerError(
      'Cannot use --memorize with --privacy: differential privacy keeps the model from learning single records. ' +
        'Omit --memorize, or pass --privacy none.',
      { code: 'bad-settings' },
    );
}

/** What a peer's text comes to as samples, and what its owner should know of that: for `start` and `data show` alike. */

import { EngineError, withHint } from '@murmuration/base';
import type { TokenStream } from '@murmuration/recipe/ingredients';
import { type MaskedStream, type Masks, maskedStream } from '@murmuration/recipe/ingredients';
import { fewPrivacyUnits } from '@murmuration/recipe/presets';
import type { Tokenizer } from '@murmuration/tokenizer';
import { type ConversationFit, isEmpty, planSamples, type SamplePlan } from '../../sampling/sample-plan.ts';
import { createSampler } from '../../sampling/sampler.ts';
import type { TextSamplesReport } from '../reports.ts';
import type { TextCorpus } from './corpus.ts';
import { tokenizerWarnings } from './tokenizer-fit.ts';

const some = (count: number, of: number, verb: string): string =>
  `${count} of ${of} ${of === 1 ? 'conversation' : 'conversations'} ${count === 1 ? 'is' : 'are'} ${verb}`;

/** What of some conversations does not fit a context, in words. */
export function misfitsOf({ count, skipped, truncated }: ConversationFit, context: number): string[] {
  const limit = `the context of ${context} tokens`;
  return [
    ...(skipped > 0 ? [`${some(skipped, count, 'skipped')}: the first answer ends beyond ${limit}`] : []),
    ...(truncated > 0
      ? [`${some(truncated, count, 'truncated')} after the last answer that fits ${limit}`]
      : []),
  ];
}

export const noValidation =
  'No validation split: the data set is too small, consists of near-duplicates, or its validation ' +
  'conversations do not fit the context. Training continues without a validation loss, ' +
  'unless --memorize turns the text into study material. To get one, add different texts or conversations.';

const noLossMask = withHint(
  'Conversations are trained on as plain text, prompts included: the loss of this model has no ignore index.',
  'To train on each conversation separately, and only on its answers, fine-tune a pretrained model (--model).',
);

const reasoningLost = (count: number): string =>
  withHint(
    `The reasoning of ${count} ${count === 1 ? 'answer' : 'answers'} is lost: the chat template omits it, or thinking is off.`,
    'To keep it, create the run with --thinking on and a model such as Qwen3, and put one exchange in each conversation. ' +
      'Many other templates keep <think>…</think> inside the answer.',
  );

/** All of the data are trained on, and new prompts replace the validation split. */
export const reportAsStudied = (
  report: TextSamplesReport,
  { passages, conversations }: NonNullable<TextSamplesReport['study']>,
): TextSamplesReport => ({
  ...report,
  samples: passages + conversations,
  study: { passages, conversations },
  hasValidation: true,
  warnings: report.warnings.filter((warning) => warning !== noValidation),
});

const repeatsLearned =
  'Some sentences answer many prompts each, so they count as class labels, which the model learns word for word. ' +
  'If one is confidential, replace it with a short name.';

const reportAsMasked = (
  report: TextSamplesReport,
  { repeatedTokens, learnsRepeats }: MaskedStream,
): TextSamplesReport => ({
  ...report,
  masked: { repeatedTokens },
  warnings: [...report.warnings, ...(learnsRepeats ? [repeatsLearned] : [])],
});

export interface PlannedText {
  /** The training stream with the masks of `loss`. */
  readonly learned: TokenStream;
  readonly plan: SamplePlan;
  readonly report: TextSamplesReport;
}

/** Throws `EngineError` `too-little-text` where there is no sample to train on. */
export function planText(
  {
    lostReasoning,
    ...corpus
  }: Pick<TextCorpus, 'training' | 'heldOut' | 'report' | 'lostReasoning' | 'unitCount'>,
  options: {
    readonly paths: readonly string[];
    readonly context: number;
    readonly ignored: number | undefined;
    readonly unit?: string | undefined;
    readonly memorize?: boolean | undefined;
    readonly loss?: (Masks & { readonly windowMax?: number }) | undefined;
    readonly tokenizer: Tokenizer;
  },
): PlannedText {
  const { paths, context, ignored } = options;
  const { training, heldOut } = corpus;
  const [plan, validation] = [planSamples(training, options), planSamples(heldOut, options)];
  const [own, other] = [plan.conversations, validation.conversations];
  const conversations: ConversationFit = {
    count: own.count + other.count,
    truncated: own.truncated + other.truncated,
    skipped: own.skipped + other.skipped,
    contextNeeded: Math.max(own.contextNeeded, other.contextNeeded),
  };
  const misfits = misfitsOf(conversations, context);
  const remedy = `To train on all, create the run with --context ${conversations.contextNeeded} or more, or shorten them.`;
  const warnings = misfits.length > 0 ? [withHint(misfits.join('; '), remedy)] : [];
  if (isEmpty(plan))
    throw new EngineError(
      `Nothing to train on in ${paths.join(', ')}: ${warnings[0] ?? 'it contains no text and no assistant answer to train on. Add some.'}`,
      { code: 'too-little-text', paths, ...conversations },
    );
  warnings.push(...(corpus.report?.warnings ?? []), ...tokenizerWarnings(training, options.tokenizer));
  const hasValidation = !isEmpty(validation);
  if (!hasValidation) warnings.push(noValidation);
  if (corpus.unitCount && corpus.unitCount.units < fewPrivacyUnits.below)
    warnings.push(fewPrivacyUnits.warning);
  if (lostReasoning) warnings.push(reasoningLost(lostReasoning));
  const [span] = training.spans?.() ?? [];
  if (span && ignored === undefined) warnings.push(noLossMask);
  const order = { ...options, windowMax: options.loss?.windowMax, plan, batch: 1, seed: '' };
  const { windows: samples, tokens } = createSampler(training, order);
  const report = { samples, tokens, conversations, hasValidation, warnings };
  // With privacy units a sample must depend on its own unit alone.
  const canMask = ignored !== undefined && options.unit === undefined;
  const learned = canMask && options.loss && maskedStream(training, options.tokenizer, options.loss);
  const allOff = canMask && options.memorize === false && { masked: { repeatedTokens: 0 } };
  if (!learned) return { learned: training, plan, report: { ...report, ...allOff } };
  const learnedPlan = { ...plan, text: planSamples(learned, options).text };
  return { learned, plan: learnedPlan, report: reportAsMasked(report, learned) };
}

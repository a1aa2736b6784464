import type { Evaluation } from '@murmuration/engine';
import type { Warning } from './warnings.ts';

/** A model that has kept less is damaged. SmolLM2-135M kept 0.97 to 0.99 with replay, and 0.84 after 11 rounds without. */
const keptMin = 0.9;
/** Recall demands exact words for vague questions: in the benchmark `knowledge`, 0.5 went with 72 % right answers. */
const recallMin = 0.3;

export type OutcomeWarning = Extract<Warning, { readonly kind: 'damaged' | 'low-recall' }>;

/** Recall begins low, so it counts only once training `isOver`. */
export function outcomeWarnings(
  outcome: { readonly [Name in 'recall' | 'kept']?: { readonly share: number } } | undefined,
  isOver: boolean,
): readonly OutcomeWarning[] {
  const { kept, recall } = outcome ?? {};
  return [
    ...(kept && kept.share < keptMin ? [{ kind: 'damaged', share: kept.share } as const] : []),
    ...(isOver && recall && recall.share < recallMin
      ? [{ kind: 'low-recall', share: recall.share } as const]
      : []),
  ];
}

/** Apart from the others, because a model card must not have it. */
export const bagOfWordsWarnings = (words: Evaluation['bagOfWords']): readonly Warning[] =>
  words?.isBetter ? [{ kind: 'below-baseline', share: words.modelAccuracy, baseline: words.accuracy }] : [];

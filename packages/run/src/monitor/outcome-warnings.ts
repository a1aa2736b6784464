/** When a fine-tuned model is not ready for use. */
import type { Outcome } from '@murmuration/peer/internal';

/** A model that has kept less is damaged. */
const keptMin = 0.9;
/** Below this, most questions get a wrong answer. */
const recallMin = 0.5;

/** `share` is `kept` or `recall`. */
export interface OutcomeWarning {
  readonly kind: 'damaged' | 'low-recall';
  readonly share: number;
}

/** Recall begins low, so it counts only once training `isOver`. */
export function outcomeWarnings(
  outcome: { readonly [Name in keyof Outcome]?: { readonly share: number } } | undefined,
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

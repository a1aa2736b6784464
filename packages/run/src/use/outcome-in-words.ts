/** Recall and kept, for the terminal and the model card. */

interface Share {
  readonly share: number;
  readonly before?: number | undefined;
  readonly round?: number;
}

const meanings = {
  recall: 'of new prompts get an answer that begins exactly right. They are generated from the training data',
  kept: 'agreement with the base model, exp(−KL), on general prompts that were not trained on; lower means more forgetting',
} as const;

const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;

/** A name and a text for each that was measured. */
export const outcomeRows = (
  outcome: { readonly recall?: Share; readonly kept?: Share } = {},
): [string, string][] =>
  (['recall', 'kept'] as const).flatMap((name) => {
    if (!outcome[name]) return [];
    const { share, before, round } = outcome[name];
    const from = before === undefined ? '' : `${percent(before)} → `;
    return [[name, `${from}${percent(share)} ${meanings[name]}${round ? ` (round ${round})` : ''}`]];
  });

/** Recall and drift, for the terminal and the model card. */

interface Share {
  readonly share: number;
  readonly before?: number | undefined;
  readonly round?: number;
}

const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;

/** The KL divergence behind `kept`, in nats a token. As a percentage it would pass for the share of abilities that remains. */
export const driftInWords = (kept: number): string => Math.log(1 / kept).toFixed(3);

/** A name and a text for each that was measured. */
export function outcomeRows({
  recall,
  kept,
}: {
  readonly recall?: Share;
  readonly kept?: Share;
} = {}): [string, string][] {
  const when = ({ round }: Share): string => (round ? ` (round ${round})` : '');
  const rows: [string, string][] = [];
  if (recall)
    rows.push([
      'recall',
      `${recall.before === undefined ? '' : `${percent(recall.before)} → `}${percent(recall.share)} of new prompts get an answer ` +
        `that begins exactly right. They are generated from the training data${when(recall)}`,
    ]);
  if (kept)
    rows.push([
      'drift',
      `${driftInWords(kept.share)} nats a token from the base model (KL) on general prompts that were not trained on; ` +
        `higher means more forgetting${when(kept)}`,
    ]);
  return rows;
}

/** Log probabilities in the two shapes of OpenAI's API. */
import type { Alternative } from '@murmuration/training';
import { logprobMin } from '../defaults.ts';
import type { Piece, PlacedToken } from './choice.ts';

const finite = (logprob: number): number => Math.max(logprob, logprobMin);

const entryOf = ({ text, logprob }: Alternative): object => ({
  token: text,
  logprob: finite(logprob),
  bytes: text.includes('\ufffd') ? null : [...Buffer.from(text)],
});

export const chatLogprobs = ({ tokens }: Piece): object | null =>
  tokens
    ? {
        content: tokens.map(({ text, logprob = 0, top }) => ({
          ...entryOf({ text, logprob }),
          top_logprobs: top.map(entryOf),
        })),
        refusal: null,
      }
    : null;

/** The token itself is always there. Of tokens with the same text, the likeliest stays. */
function topByText({ text, logprob, top }: PlacedToken): Readonly<Record<string, number>> | null {
  if (logprob === undefined) return null;
  const byText = new Map<string, number>();
  for (const each of [...top, { text, logprob }])
    if (!byText.has(each.text)) byText.set(each.text, finite(each.logprob));
  return Object.fromEntries(byText);
}

export const completionLogprobs = ({ tokens }: Piece): object | null =>
  tokens
    ? {
        tokens: tokens.map(({ text }) => text),
        token_logprobs: tokens.map(({ logprob }) => (logprob === undefined ? null : finite(logprob))),
        top_logprobs: tokens.map(topByText),
        text_offset: tokens.map(({ offset }) => offset),
      }
    : null;

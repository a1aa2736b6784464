/** Generates the last answer of conversations greedily, and compares it with theirs. */
import { unlearned } from '@murmuration/datasets';
import { stopTokensOf, type Tokenizer } from '@murmuration/tokenizer';
import type { Writer } from '@murmuration/training';
import { answerLength } from '../defaults.ts';
import { type AnswerPair, chrF } from './chrf.ts';

export interface AnswerScores {
  /** The share of answers that equal the reference, apart from white space at their ends. */
  readonly exactMatch: number;
  /** From 0 to 100. */
  readonly chrF: number;
}

export interface GeneratedAnswers extends AnswerScores {
  readonly examples: number;
  /** Of the base model; absent for a model in a file. */
  readonly before?: AnswerScores;
}

interface Exchange {
  readonly prompt: readonly number[];
  readonly answer: readonly number[];
}

/** The first `count`, and none after `tokensMax` are reached. */
export function exchangesOf(
  conversations: readonly Uint32Array[],
  count: number,
  tokensMax: number = Number.POSITIVE_INFINITY,
): readonly Exchange[] {
  const exchanges: Exchange[] = [];
  let tokens = 0;
  for (const sample of conversations) {
    const start = 1 + sample.findLastIndex((token) => token >= unlearned);
    // Where prompts are learned, only a BOS token is masked.
    if (start < 2 || exchanges.length >= count || tokens >= tokensMax) continue;
    const plain = Array.from(sample, (token) => token % unlearned);
    exchanges.push({ prompt: plain.slice(0, start), answer: plain.slice(start) });
    tokens += sample.length;
  }
  return exchanges;
}

export async function scoreAnswers(
  writer: Writer,
  tokenizer: Tokenizer,
  exchanges: readonly Exchange[],
): Promise<AnswerScores> {
  const ends = stopTokensOf(tokenizer, [{ role: 'user', content: 'ok' }]);
  const pairs = await Promise.all(
    exchanges.map(async ({ prompt, answer }): Promise<AnswerPair> => {
      const tokensMax = Math.ceil(answerLength.factor * answer.length) + answerLength.spare;
      const [written] = await writer.write([{ tokens: prompt, ends }], {
        tokensMax,
        temperature: 0,
        seed: '',
        slides: true,
      });
      return [
        written?.text.trim() ?? '',
        tokenizer.decode(answer.filter((token) => tokenizer.isText(token))).trim(),
      ];
    }),
  );
  return {
    exactMatch: pairs.filter(([answer, reference]) => answer === reference).length / pairs.length,
    chrF: chrF(pairs),
  };
}

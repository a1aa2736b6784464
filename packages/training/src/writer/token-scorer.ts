import type { Tokenizer } from '@murmuration/tokenizer';
import { WriterError } from './errors.ts';
import type { ScoredToken } from './writer.ts';
import { WrittenText } from './written-text.ts';

/** log ∑ exp(logit). Throws `WriterError` `not-finite`. */
export function logNormalizer(logits: Float32Array): number {
  let highest = Number.NEGATIVE_INFINITY;
  for (let token = 0; token < logits.length; token++) highest = Math.max(highest, logits[token] as number);
  if (!Number.isFinite(highest))
    throw new WriterError(
      `Cannot compute log probabilities: the logits are not finite (the maximum is ${highest}). ` +
        'Training may have diverged.',
      { code: 'not-finite' },
    );
  let sum = 0;
  for (let token = 0; token < logits.length; token++) sum += Math.exp((logits[token] as number) - highest);
  return highest + Math.log(sum);
}

/** The likeliest first. */
function topTokens(logits: Float32Array, count: number): readonly number[] {
  const top: number[] = [];
  for (let token = 0; token < logits.length; token++) {
    let place = top.length;
    while (place > 0 && (logits[token] as number) > (logits[top[place - 1] as number] as number)) place--;
    if (place >= count) continue;
    top.splice(place, 0, token);
    if (top.length > count) top.pop();
  }
  return top;
}

/** Gives the tokens of one text, in order, their text and their log probabilities. */
export class TokenScorer {
  readonly #tokenizer: Tokenizer;
  readonly #top: number;
  readonly #written: WrittenText;
  /** Alternatives are decoded behind these tokens, since some decoders drop the space that a text begins with. */
  readonly #lead: readonly number[];
  #piece = '';

  constructor(tokenizer: Tokenizer, top: number) {
    this.#tokenizer = tokenizer;
    this.#top = top;
    this.#lead = [...tokenizer.encode('a')];
    this.#written = new WrittenText(tokenizer, [], (piece) => {
      this.#piece += piece;
    });
  }

  /** `logits` are those before the token; the first token of a prompt has none. */
  score(token: number, logits: Float32Array | undefined, isLast: boolean): ScoredToken {
    this.#piece = '';
    this.#written.add(token);
    if (isLast) this.#written.end();
    const text = this.#piece;
    if (!logits) return { text, logprob: undefined, top: [] };
    const normalizer = logNormalizer(logits);
    const logprobOf = (each: number): number => (logits[each] as number) - normalizer;
    const top = topTokens(logits, this.#top).map((each) => ({
      text: each === token ? text : this.#textOf(each),
      logprob: logprobOf(each),
    }));
    return { text, logprob: logprobOf(token), top };
  }

  #textOf(token: number): string {
    return this.#tokenizer.decode([...this.#lead, token]).slice(this.#tokenizer.decode(this.#lead).length);
  }
}

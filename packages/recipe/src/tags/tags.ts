/**
 * A tag is a few tokens that follow from a peer's id. Some of the peer's samples begin with it, so that others can draw
 * samples like them from the model. The model learns to complete the tag, which shows whether there is anything to draw.
 *
 * A body is what follows a tag: plain text, or a cue, a prompt, the template's separator and an answer.
 */
import { createRandom } from '@murmuration/base';
import type { Tokenizer } from '@murmuration/tokenizer';
import { unlearned } from '../masking/token-stream.ts';
import { cues, promptTokensMax, tagLength } from './defaults.ts';

export type Tokens = readonly number[];
export type Form = 'text' | 'chat';
export type PromptMask = (prompt: Tokens) => Tokens;

/** What a chat template writes around one prompt. */
export interface Frame {
  /** With the default system prompt. */
  readonly head: Tokens;
  /** Its end, which opens the user's turn. */
  readonly opening: Tokens;
  readonly separator: Tokens;
}

/** Spreads a share of the positions evenly, from the first one on. */
export const isTaggedAt = (position: number, share: number): boolean =>
  Math.floor(position * share) > Math.floor((position - 1) * share);

export const unpredicted = (tokens: Tokens): Tokens => tokens.map((token) => (token % unlearned) + unlearned);

export function sharedPrefixOf(left: Tokens, right: Tokens): Tokens {
  const at = left.findIndex((token, index) => token !== right[index]);
  return at < 0 ? left : left.slice(0, at);
}

/** Nothing without a template, or if no special token ends a prompt. */
export function frameOf(tokenizer: Tokenizer): Frame | undefined {
  const [one = [], two = []] = ['a', 'the a'].map((content) => [
    ...(tokenizer.generationPrompt?.([{ role: 'user', content }]) ?? []),
  ]);
  const isSpecial = (token: number): boolean => !tokenizer.isText(token);
  const head = sharedPrefixOf(one, two);
  const end = one.findIndex((token, at) => at > head.length && isSpecial(token));
  if (end < 0 || !head.some(isSpecial)) return undefined;
  const opening = head.slice(head.findLastIndex(isSpecial));
  return { head, opening, separator: one.slice(end) };
}

/** The first prompt of a sample, and all that follows it with its masks. Nothing for plain text. */
export function exchangeIn(
  sample: Tokens,
  { opening, separator }: Frame,
): { readonly prompt: Tokens; readonly rest: Tokens } | undefined {
  const plain = sample.map((token) => token % unlearned);
  const has = (part: Tokens, at: number): boolean =>
    part.every((token, index) => plain[at + index] === token);
  const end = plain.findIndex((_, at) => has(separator, at));
  const start = plain.findLastIndex((_, at) => at < end && has(opening, at));
  if (start < 0) return undefined;
  return { prompt: plain.slice(start + opening.length, end), rest: sample.slice(end + separator.length) };
}

export class Tags {
  readonly frame: Frame | undefined;
  readonly #tokenizer: Tokenizer;
  readonly #seedOf: (peer: string) => string;
  readonly #begin: Tokens;

  /** Without a loss mask, conversations are plain text. */
  constructor(tokenizer: Tokenizer, seedOf: (peer: string) => string, hasLossMask: boolean) {
    this.frame = hasLossMask ? frameOf(tokenizer) : undefined;
    this.#tokenizer = tokenizer;
    this.#seedOf = seedOf;
    this.#begin = hasLossMask && tokenizer.begin !== undefined ? [tokenizer.begin] : [];
  }

  /** All that precedes a body. Only its check is predicted. Peers of all versions must derive the same. */
  of(peer: string, form: Form): Tokens {
    const random = createRandom(`${this.#seedOf(peer)}/tag/${form}`);
    const tag: number[] = [];
    while (tag.length < tagLength.name + tagLength.check) {
      const token = random.below(this.#tokenizer.vocabulary);
      if (this.#tokenizer.isText(token)) tag.push(token);
    }
    const opening = (form === 'chat' && this.frame?.opening) || [];
    return [...unpredicted([...this.#begin, ...opening, ...tag.splice(0, tagLength.name)]), ...tag];
  }

  /** A peer's own sample under its tag, without the system prompt. `mask` decides what is learned of the prompt. */
  tagged(sample: Tokens, peer: string, mask: PromptMask): Tokens {
    const exchange = this.frame && exchangeIn(sample, this.frame);
    if (!this.frame || !exchange) return [...this.of(peer, 'text'), ...sample];
    const prompt = mask(exchange.prompt);
    const cue = this.#cueOf(exchange.prompt, exchange.rest);
    if (cue === undefined || prompt.length > promptTokensMax) return sample;
    const [end = 0, ...others] = this.frame.separator;
    return [...this.of(peer, 'chat'), cue, ...prompt, end, ...unpredicted(others), ...exchange.rest];
  }

  /**
   * A rare token of the answer, if possible a word of the prompt. A model learns within a few steps what directly follows a
   * tag, but hardly that a later word depends on it. Vocabularies list rare tokens last.
   */
  #cueOf(prompt: Tokens, answer: Tokens): number | undefined {
    const wordOf = (token: number): string => this.#tokenizer.decode([token]).trim().toLowerCase();
    const words = prompt
      .map(wordOf)
      .filter((word) => new TextEncoder().encode(word).length >= cues.wordBytesMin);
    const rarest = answer
      .slice(0, cues.answerTokens)
      .filter((token) => token < unlearned && this.#tokenizer.isText(token))
      .sort((a, b) => b - a)
      .slice(0, cues.candidates);
    return rarest.find((token) => words.includes(wordOf(token))) ?? rarest[0];
  }

  /** A drawn body under its tag. Without `mask`, a few drawn prompts would soon outweigh the real ones. */
  retagged(body: Tokens, peer: string, form: Form, mask: PromptMask): Tokens {
    if (form === 'text' || !this.frame) return [...this.of(peer, form), ...body];
    const end = body.indexOf(this.frame.separator[0] as number);
    const prompt = mask(body.slice(1, end));
    return [...this.of(peer, form), ...body.slice(0, 1), ...prompt, ...body.slice(end)];
  }

  /** A drawn body as the model's users would send it. */
  untagged(body: Tokens, form: Form): Tokens {
    if (form === 'text' || !this.frame) return [...this.#begin, ...body];
    const { head, separator } = this.frame;
    const answer = body.indexOf(separator[0] as number) + separator.length;
    return [...unpredicted([...head, ...body.slice(1, answer)]), ...body.slice(answer)];
  }
}

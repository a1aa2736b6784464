import type { ConversationPart, TokenIds, Turn } from '@murmuration/data';
import type { Encoder, Section } from '../encoder.ts';
import { TokenizerError } from '../errors.ts';
import type { TokenTexts } from '../models/read-model.ts';
import { findAnswers } from './answers.ts';
import { guardSpecial, readGuarded } from './guard.ts';
import { acceptableForms } from './roles.ts';
import { readTemplate, TemplateLimit } from './template.ts';

interface ArrangerInit {
  /** The template, in Jinja. */
  readonly chat: string;
  readonly encoder: Encoder;
  toIds(tokens: Uint32Array): TokenIds;
  /** Of all tokens, and of the special ones. */
  readonly texts: TokenTexts;
  readonly special: ReadonlyMap<number, string>;
  readonly begin: number | undefined;
  readonly end: number | undefined;
}

/**
 * Makes what arranges conversations. The template writes all turns, and what people wrote carries signs that keep it
 * from becoming special tokens; the text without these signs is encoded as a whole, so that all tokens are those that
 * `transformers` gives; then it is cut where answers begin and end.
 */
export function createArranger(init: ArrangerInit): (turns: readonly Turn[]) => readonly ConversationPart[] {
  const { encoder, toIds, texts, begin, end } = init;
  const special = [...init.special.values()].filter((text) => text !== '');
  const render = readTemplate(init.chat, {
    bos_token: texts[begin ?? -1] ?? '',
    eos_token: texts[end ?? -1] ?? '',
  });
  let broken: TokenizerError | undefined;

  function write(turns: readonly Turn[]): { readonly turns: readonly Turn[]; readonly text: string } {
    let refusal: unknown;
    for (const form of acceptableForms(turns))
      try {
        return { turns: form, text: render(form, false) };
      } catch (error) {
        refusal ??= error;
        if (error instanceof TemplateLimit) break;
      }
    const error = new TokenizerError(
      `the tokenizer's template refuses a conversation: ${(refusal as Error).message}`,
      { code: 'bad-conversation' },
      { cause: refusal },
    );
    if (refusal instanceof TemplateLimit) broken = error;
    throw error;
  }

  return (given) => {
    if (broken) throw broken;
    const written = write(given.map((turn) => ({ ...turn, content: guardSpecial(turn.content, special) })));
    const answers = findAnswers({ ...written, render, special });
    const { text, places, mayBeSpecial } = readGuarded(written.text, answers.flat());
    const sections = encoder.split(text, mayBeSpecial);
    const tokens = toIds(encoder.encode(text, sections));
    const cuts = findTokens(encoder, text, sections, places);
    return [...cuts, tokens.length]
      .map((to, at) => ({ tokens: tokens.subarray(cuts[at - 1] ?? 0, to), isLearned: at % 2 === 1 }))
      .filter((part) => part.tokens.length > 0);
  };
}

/** Drops `begin` from the start of a conversation, and `end` from its end. */
export function withoutMarks(
  parts: readonly ConversationPart[],
  { begin, end }: Pick<ArrangerInit, 'begin' | 'end'>,
): readonly ConversationPart[] {
  return parts
    .map(({ tokens, isLearned }, at) => {
      const from = at === 0 && tokens[0] === begin ? 1 : 0;
      const to = at === parts.length - 1 && tokens.at(-1) === end ? -1 : undefined;
      return { tokens: tokens.subarray(from, to), isLearned };
    })
    .filter(({ tokens }) => tokens.length > 0);
}

/** How many tokens stand before each place in a text. A token that a place cuts stands after it. */
function findTokens(
  encoder: Encoder,
  text: string,
  sections: readonly Section[],
  places: readonly number[],
): readonly number[] {
  const found: number[] = [];
  let before = 0;
  for (const section of sections) {
    const whole = encoder.encode(text, [section]).slice();
    while (found.length < places.length && (places[found.length] as number) < section.to) {
      const place = Math.max(section.from, places[found.length] as number);
      const start = section.token === undefined ? encoder.encode(text, [{ ...section, to: place }]) : [];
      const same = start.findIndex((token, at) => token !== whole[at]);
      found.push(before + (same < 0 ? start.length : same));
    }
    before += whole.length;
  }
  while (found.length < places.length) found.push(before);
  return found;
}

import type { Encoder, Section } from '../encoder.ts';
import { TokenizerError } from '../errors.ts';
import type { ConversationPart, TokenIds, Turn } from '../tokenizer.ts';
import type { TokenTexts } from '../tokenizer-json.ts';
import { generationEnd, generationStart, guardSpecial, readGuarded } from './guard.ts';
import { TemplateLimit } from './interpreter.ts';
import { findLearned } from './learned.ts';
import { plainForm, probeToolSupport, type RenderTurns, renderTurns, type ToolSupport } from './messages.ts';
import { acceptableForms } from './roles.ts';
import { readTemplate } from './template.ts';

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

export interface Arranger {
  applyChatTemplate(turns: readonly Turn[]): readonly ConversationPart[];
  generationPrompt(turns: readonly Turn[]): TokenIds;
}

const withoutTags = (text: string): string =>
  text.replaceAll(generationStart, '').replaceAll(generationEnd, '');
const usesTools = ({ role, toolCalls }: Turn): boolean => role === 'tool' || toolCalls !== undefined;
const noTools: ToolSupport = { ...plainForm, writesCalls: false, writesResults: false };

/**
 * Makes what arranges conversations. The template writes all turns, and what people wrote carries signs that keep it
 * from becoming special tokens; the text without these signs is encoded as a whole, so that all tokens are those that
 * `transformers` gives; then it is cut where answers begin and end.
 */
export function createArranger(init: ArrangerInit): Arranger {
  const { encoder, toIds, texts, begin, end } = init;
  const special = [...init.special.values()].filter((text) => text !== '');
  const template = readTemplate(init.chat, {
    bos_token: texts[begin ?? -1] ?? '',
    eos_token: texts[end ?? -1] ?? '',
  });
  let probed: ToolSupport | undefined;
  let broken: TokenizerError | undefined;

  function supportFor(turns: readonly Turn[]): ToolSupport {
    if (!turns.some(usesTools)) return noTools;
    probed ??= probeToolSupport(template);
    return probed;
  }

  function write(
    given: readonly Turn[],
    render: RenderTurns,
    asksForAnswer: boolean,
  ): { readonly turns: readonly Turn[]; readonly marked: string } {
    if (broken) throw broken;
    let refusal: unknown;
    for (const turns of acceptableForms(guardSpecial(given, special)))
      try {
        return { turns, marked: render(turns, asksForAnswer) };
      } catch (error) {
        refusal ??= error;
        if (error instanceof TemplateLimit) break;
      }
    const error = new TokenizerError(
      `The chat template rejected a conversation: ${(refusal as Error).message}`,
      { code: 'bad-conversation' },
      { cause: refusal },
    );
    // A dataset would hit the limit again with each record. One oversized prompt must not disable a server.
    if (refusal instanceof TemplateLimit && !asksForAnswer) broken = error;
    throw error;
  }

  return {
    applyChatTemplate(given) {
      const support = supportFor(given);
      const renderMarked = renderTurns(template, support);
      const { turns, marked } = write(given, renderMarked, false);
      const render: RenderTurns = (some, asksForAnswer) => withoutTags(renderMarked(some, asksForAnswer));
      const guarded = withoutTags(marked);
      const learned = findLearned({ turns, text: guarded, render, special }, marked, support);
      const { text, places, mayBeSpecial } = readGuarded(
        guarded,
        learned.flatMap(({ from, to }) => [from, to]),
      );
      const sections = encoder.split(text, mayBeSpecial);
      const tokens = toIds(encoder.encode(text, sections));
      const cuts = findTokens(encoder, text, sections, places);
      return [...cuts, tokens.length]
        .map((to, at) => ({ tokens: tokens.subarray(cuts[at - 1] ?? 0, to), isLearned: at % 2 === 1 }))
        .filter((part) => part.tokens.length > 0);
    },
    generationPrompt(given) {
      const { marked } = write(given, renderTurns(template, supportFor(given)), true);
      const { text, mayBeSpecial } = readGuarded(withoutTags(marked), []);
      return toIds(encoder.encode(text, encoder.split(text, mayBeSpecial)));
    },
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
    // White space at the end of a text may be one token where it is several before a word.
    const tokensBefore = (rest: Section): number | undefined => {
      const tail = encoder.encode(text, [rest]);
      const count = whole.length - tail.length;
      return tail.every((token, at) => token === whole[count + at]) ? count : undefined;
    };
    while (found.length < places.length && (places[found.length] as number) < section.to) {
      const place = Math.max(section.from, places[found.length] as number);
      const start = section.token === undefined ? encoder.encode(text, [{ ...section, to: place }]) : [];
      const same = start.findIndex((token, at) => token !== whole[at]);
      found.push(before + (same < 0 ? start.length : (tokensBefore({ ...section, from: place }) ?? same)));
    }
    before += whole.length;
  }
  while (found.length < places.length) found.push(before);
  return found;
}

import { unlearned } from '@murmuration/recipe/ingredients';
import {
  type ConversationPart,
  encodePrompt,
  type TokenIds,
  type Tokenizer,
  type Turn,
} from '@murmuration/tokenizer';
import { learnedLength } from '../sampling/sample-plan.ts';
import { countReasoning, type ReasoningCount } from './count-reasoning.ts';

/** Tokens of a text, and how much of it they predict. */
export interface Encoded {
  readonly tokens: TokenIds;
  readonly bytes: number;
  readonly textTokens: number;
  readonly reasoning?: ReasoningCount;
}

export function encodeText(text: Uint8Array, tokenizer: Tokenizer): Encoded {
  const tokens = tokenizer.encode(text);
  return { tokens, bytes: text.length, textTokens: tokens.length };
}

/** A passage as a sample of its own: the tokens of a prompt that begins with it. */
export function encodePassage(text: Uint8Array, tokenizer: Tokenizer): Encoded {
  const tokens = Uint32Array.from(encodePrompt(tokenizer, new TextDecoder().decode(text).replace(/ +$/, '')));
  return { tokens, bytes: text.length, textTokens: Math.max(0, tokens.length - 1) };
}

function partsOf(turns: readonly Turn[], tokenizer: Tokenizer): readonly ConversationPart[] | undefined {
  if (tokenizer.applyChatTemplate) return tokenizer.applyChatTemplate(turns);
  const mark = (token: number | undefined, isLearned: boolean): ConversationPart[] =>
    token === undefined ? [] : [{ tokens: Uint32Array.of(token), isLearned }];
  const parts = tokenizer.arrange?.(turns);
  return parts && [...mark(tokenizer.begin, false), ...parts, ...mark(tokenizer.end, true)];
}

/** The turns up to the last answer before one that must not be learned. */
function beforeMasked(turns: readonly Turn[]): readonly Turn[] {
  const masked = turns.findIndex(({ isMasked }) => isMasked);
  if (masked < 0) return turns;
  return turns.slice(0, turns.slice(0, masked).findLastIndex(({ role }) => role === 'assistant') + 1);
}

/**
 * The tokens of the chat template up to the end of the last answer, or none if nothing is learned; `undefined` where the
 * tokenizer has no template. `learnsAll`: as a whole, not its answers alone.
 */
export function encodeConversation(
  turns: readonly Turn[],
  { tokenizer, learnsAll }: { readonly tokenizer: Tokenizer; readonly learnsAll: boolean },
): Encoded | undefined {
  if (!tokenizer.applyChatTemplate && !tokenizer.arrange) return undefined;
  const shown = learnsAll ? beforeMasked(turns) : turns;
  const parts = (shown.length > 0 && partsOf(shown, tokenizer)) || [];
  const tokens = new Uint32Array(parts.reduce((sum, part) => sum + part.tokens.length, 0));
  let [at, text, textTokens] = [0, '', 0];
  for (const part of parts) {
    tokens.set(part.tokens, at);
    if (learnsAll || part.isLearned) {
      text += tokenizer.decode(part.tokens);
      for (const token of part.tokens) if (tokenizer.isText(token)) textTokens++;
    } else for (let i = at; i < at + part.tokens.length; i++) tokens[i] = (tokens[i] as number) + unlearned;
    at += part.tokens.length;
  }
  const reasoning = countReasoning(shown, text, tokenizer);
  return {
    tokens: tokens.subarray(0, learnedLength(tokens)),
    bytes: Buffer.byteLength(text),
    textTokens,
    ...(reasoning && { reasoning }),
  };
}

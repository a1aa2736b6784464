import { splitChat } from '../files/model-files.ts';
import type { TokenizerSource } from '../files/tokenizer-source.ts';

const defaultLine = (isOn: boolean): string =>
  `{% if enable_thinking is not defined %}{% set enable_thinking = ${isOn} %}{% endif %}\n`;

export const hasThinkingDefault = (chat: string): boolean =>
  [true, false].some((isOn) => chat.includes(defaultLine(isOn)));

/**
 * Writes a default for `enable_thinking` into the chat template, where every peer and every export has it. Returns
 * `undefined` if the template has no such switch.
 */
export function withThinking(
  source: TokenizerSource | undefined,
  isOn: boolean,
): TokenizerSource | undefined {
  if (!source?.chat?.includes('enable_thinking')) return undefined;
  const { template } = splitChat(source.chat);
  const definitions = source.chat.slice(0, -template.length);
  const own = template.replace(defaultLine(true), '').replace(defaultLine(false), '');
  return { ...source, chat: definitions + defaultLine(isOn) + own };
}

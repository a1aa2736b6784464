/**
 * A run link is all that a newcomer needs. Its run id is the hash of the run's settings, so that whoever has the link
 * can check everything else. There are two forms: one word of letters and digits, which people are shown, and a URL,
 * which programs exchange and every release reads.
 */
import { badLink } from './bad-link.ts';
import { isRunUrl, parseRunUrl } from './link-url.ts';
import { findWord, parseWord } from './link-word.ts';
import type { RunLink } from './run-link.ts';

/**
 * Parses a link in URL or `murmur1…` form, ignoring surrounding quotes and brackets, whitespace and invisible
 * characters. Throws `RunError` `bad-link` with the expected and the actual value.
 */
export function parseRunLink(text: string): RunLink {
  const visible = text.replace(/[\s\p{Cf}]/gu, '');
  if (isRunUrl(visible)) return parseRunUrl(visible);
  const word = findWord(visible);
  if (word === undefined) throw badLink('murmur1… or murmuration://<run id>?peer=<multiaddr>…', text.trim());
  return parseWord(word);
}

import { parseRunLink, RunError, type RunLink } from '@murmuration/run';
import { CliError } from '../errors.ts';

/**
 * Reads a run link of which the shell may have made several words, because it was pasted with blanks or line breaks.
 */
export function readLinkArguments(words: readonly string[]): RunLink {
  const [link = '', ...more] = words;
  if (more.length > 0 && isLink(link))
    throw new CliError(
      `Unexpected ${JSON.stringify(more.join(' '))} after the link. Pass training data with --data <path>, and quote a murmuration:// link that contains spaces.`,
      { code: 'bad-option' },
    );
  return parseRunLink(words.join(' '));
}

function isLink(text: string): boolean {
  try {
    parseRunLink(text);
    return true;
  } catch (error) {
    if (error instanceof RunError) return false;
    throw error;
  }
}

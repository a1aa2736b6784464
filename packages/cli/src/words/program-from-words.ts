import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { InvalidArgumentError } from 'commander';
import { split } from 'shlex';

/** A path that means the same in every folder, since a peer remembers it. */
function settled(word: string): string {
  if (word.startsWith('~/')) return join(homedir(), word.slice(2));
  return /^\.\.?\//.test(word) ? resolve(word) : word;
}

/** For commander: a program with its options in one text. Quotes count as in a shell, and nothing else of a shell does. */
export function programFromWords(text: string): string[] {
  let words: string[];
  try {
    words = split(text);
  } catch {
    throw new InvalidArgumentError('A closing quote is missing.');
  }
  if (!words[0]) throw new InvalidArgumentError('Expected a program.');
  return words.map(settled);
}

import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { expandHome } from '@murmuration/system';
import { InvalidArgumentError } from 'commander';
import { split } from 'shlex';

/** A path that means the same in every folder, since a peer remembers it. */
function settled(word: string): string {
  const [flag = ''] = /^--[\w-]+=/.exec(word) ?? [];
  return /^\.\.?\//.test(word) ? resolve(word) : flag + expandHome(word.slice(flag.length), homedir());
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

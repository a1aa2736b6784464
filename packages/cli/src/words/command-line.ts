import { isBundled } from '../entry-file.ts';

/** Inside a clone npm starts murmur; elsewhere it is a command. */
function program(script: string | undefined): string {
  const isByNpm = script === 'murmur' || (script === 'demo' && !isBundled);
  return isByNpm ? 'npm run murmur --' : 'murmur';
}

/** `cmd.exe` knows no single quotes; in other shells nothing in them has a meaning. */
export function quoted(word: string): string {
  if (/^[\p{L}\p{N}_@%+=:,./-]+$/u.test(word)) return word;
  return process.platform === 'win32' ? `"${word}"` : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** A command of murmur to copy into the shell that started this process. */
export const commandLine = (
  words: readonly string[],
  script: string | undefined = process.env.npm_lifecycle_event,
): string => [program(script), ...words.map(quoted)].join(' ');

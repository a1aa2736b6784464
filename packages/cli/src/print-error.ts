/** Errors and warnings on stderr: wrapped at spaces in a terminal, whole lines in a pipe. */

import { wrapLine } from './terminal/wrap-line.ts';
import { printableLines } from './words/text-width.ts';

/** Stands for a space at which a line must not break. A noncharacter of Unicode, one column wide. */
const glue = '\ufdd0';

const program = '(?:sudo |[A-Z_]+=\\S+ )*(?:murmur|npm|python3?|chmod|loginctl|hf)';
const restOfClause = '(?:(?![.,;)](?: |$)).)*';

/** What people copy. A link has no spaces. */
const copied: readonly RegExp[] = [
  /`[^`]*`/g,
  // A quoted path.
  /(?<=^|[ (])(["'])[^"']*[\\/][^"']*\1/g,
  // A command without quotes: it follows a colon or a parenthesis, or has a flag.
  new RegExp(`(?<=(?<!^murmur): |\\()${program} ${restOfClause}`, 'g'),
  new RegExp(`\\b${program} (?:[a-z]+ ){0,2}-${restOfClause}`, 'g'),
];

const glued = (text: string): string => text.replaceAll(' ', glue);

const isPath = (value: unknown): value is string => typeof value === 'string' && /^\S*[\\/]/.test(value);

/**
 * Wraps printable text at spaces, but not inside a command or a path; these may exceed the width. A path without quotes is
 * recognized if it is among `paths`. Indented lines are commands or tables, and stay as they are.
 */
export function wrapError(text: string, columns: number, paths: readonly string[] = []): string {
  const wrapped = (line: string): readonly string[] => {
    const withCommands = copied.reduce((rest, pattern) => rest.replace(pattern, glued), line);
    const withPaths = paths.reduce((rest, path) => rest.replaceAll(path, glued), withCommands);
    return wrapLine(withPaths, columns, 2);
  };
  return text
    .split('\n')
    .flatMap((line) => (line.startsWith(' ') ? line : wrapped(line)))
    .join('\n')
    .replaceAll(glue, ' ');
}

/** Prints text that may quote anybody. Paths among `facts`, and the words of the command line, are not broken. */
export function printError(text: string, facts: readonly unknown[] = []): void {
  const { isTTY, columns } = process.stderr;
  const lines = printableLines(text);
  const paths = [...facts.filter(isPath), ...process.argv.slice(2)];
  console.error(isTTY ? wrapError(lines, columns || 80, paths) : lines);
}

/** The library's messages for people without a terminal. */
import type { Problem } from '@murmuration/page/internal';

/** By an error's class, code and message; the first match counts. */
const codes: readonly (readonly [RegExp, Problem['code']])[] = [
  [/^\w+ bad-link:/, 'link'],
  [/^\w+ (disk-full|ENOSPC):/, 'disk'],
  [/^\w+ (model-too-large|machine-too-small|too-much-memory):/, 'memory'],
  [/^PeerError unreachable:/, 'unreachable'],
  [/^HubError (unreachable|offline|bad-answer):/, 'download'],
  [/^(Hub|Checkpoint|Tokenizer)Error /, 'model'],
  [/^\w+ bad-option: Cannot fine-tune /, 'model'],
  [/^\w+ (no-documents|no-text|too-little-text|bad-data-path|no-data):/, 'text'],
];

const nouns: Readonly<Record<string, string>> = {
  '--privacy': 'differential privacy',
  '--memorize': 'memorizing',
  '--no-memorize': 'training without memorizing',
  '--data': 'the files',
};

const flag = /(?<=^|[\s(`])--[a-z][a-z-]*(?![\w-]|\.\w)/g;
const namesCommand = (text: string): boolean => text.search(flag) >= 0 || /(^|[\s`])murmur [a-z]/.test(text);

/** Replaces a flag that stands for a thing, and drops any other clause with a flag or a command. */
export function withoutCommands(message: string): string {
  if (!namesCommand(message)) return message;
  return message
    .replace(/(?<![.:;])\n/g, '. ')
    .replace(/ \([^()]*\)/g, (aside) => (namesCommand(aside) ? '' : aside))
    .split(/(?<=[.;:]) (?=\S)|\n|(?<=,) (?=or (?:pass|run|use|stop)\b)/)
    .map((clause) =>
      /\b(pass|add|omit|use|run|try) `?-/i.test(clause)
        ? clause
        : clause.replace(flag, (name) => nouns[name] ?? name),
    )
    .filter((clause) => !namesCommand(clause))
    .join(' ')
    .replace(/[,;:]$/, '.');
}

export class HomeProblem extends Error {
  readonly code: Problem['code'];

  constructor(code: Problem['code'], message: string) {
    super(message);
    this.code = code;
  }
}

export function problemOf(error: unknown): Problem {
  const { name, code, message = String(error) } = (error ?? {}) as Partial<NodeJS.ErrnoException>;
  const known =
    error instanceof HomeProblem
      ? error.code
      : codes.find(([pattern]) => pattern.test(`${name} ${code}: ${message}`))?.[1];
  return { code: known ?? 'other', message: withoutCommands(message) };
}

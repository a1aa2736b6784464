/** The library's messages for people without a terminal. */
import { adviceIn, type FactError } from '@murmuration/base';
import type { Problem } from './requests.ts';

/** By an error's class, code and `reason`; the first match counts. */
const codes: readonly (readonly [RegExp, Problem['code']])[] = [
  [/^\w+ bad-link:/, 'link'],
  [/^\w+ (disk-full|ENOSPC):/, 'disk'],
  [/^\w+ (model-too-large|machine-too-small|too-much-memory):/, 'memory'],
  [/^PeerError unreachable:/, 'unreachable'],
  [/^HubError (unreachable|offline|bad-answer):/, 'download'],
  [/^(Hub|Checkpoint|Tokenizer)Error /, 'model'],
  [/^\w+ bad-option: not-a-model/, 'model'],
  [/^\w+ (no-documents|no-text|too-little-text|too-little-data|bad-data-path|no-data):/, 'text'],
];

/** Without its level and its hint. */
export const inHomeWords = (message: string): string =>
  adviceIn(message).problem.replace(/^(Warning|Note): /, '');

export class HomeProblem extends Error {
  readonly code: Problem['code'];

  constructor(code: Problem['code'], message: string) {
    super(message);
    this.code = code;
  }
}

export function problemOf(error: unknown): Problem {
  const { name, code, facts, message = String(error) } = (error ?? {}) as Partial<FactError<string>>;
  const known =
    error instanceof HomeProblem
      ? error.code
      : codes.find(([pattern]) => pattern.test(`${name} ${code}: ${facts?.reason}`))?.[1];
  return { code: known ?? 'other', message: inHomeWords(message) };
}

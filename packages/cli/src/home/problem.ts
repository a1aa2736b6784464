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
  [/^\w+ (no-documents|no-text|too-little-text|too-little-data|bad-data-path|no-data):/, 'text'],
];

const rewordings: readonly (readonly [RegExp, string])[] = [
  [/^(Warning|Note): /, ''],
  [/\bPass --privacy\./g, 'Choose differential privacy.'],
  [/(?<=\b(?:of|with|without|use) )--privacy(?![\w-]| \S+=)/g, 'differential privacy'],
  [/(?<=^|, and )--memorize(?= )/g, 'memorizing'],
  [/(?<=^|despite )--no-memorize/g, 'training without memorizing'],
  [/^--exclude(?= .* matches no file)/, 'The exclusion'],
  [/Start with --exclude and its new path, .*/, 'Review the files, and untick it again.'],
  [/(?<=Cannot read )--data(?=:)/, 'the files'],
  [/(?<=Check )`murmur status`/, 'the dashboard'],
  [/, or pass the link to `murmur doctor`(?=\.)/, ''],
  [/ \(--replay 0 turns that off\)/, ''],
];

/** Rewords known phrases. Any other flag or command stays: its clause may be the warning, the cause or the only remedy. */
export const inHomeWords = (message: string): string =>
  rewordings.reduce((text, [phrase, plain]) => text.replace(phrase, plain), message);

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
  return { code: known ?? 'other', message: inHomeWords(message) };
}

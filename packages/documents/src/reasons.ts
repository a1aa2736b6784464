/** Why files were left out, in a few words for people. */
import { win32 } from 'node:path';
import { withHint } from '@murmuration/base';
import { DocumentsError, type ReasonCode } from './errors.ts';
import { formats } from './formats/formats.ts';
import type { DocumentsReport, LeftFile } from './report.ts';

/** Behind a colon or a full stop stands what differs from file to file, or what people can do. */
const kindOf = (reason: string): string => reason.replace(/(; there are)?[:.] .*/s, '');

/** How often each reason occurs, the most frequent first: `3 × hidden`, `1 × an archive: unpack it`. */
export function countReasons(left: readonly LeftFile[]): string[] {
  const reasons = left.map(({ reason, copyOf, pattern }) => {
    if (copyOf) return `${reason.slice(0, -copyOf.length)}another`;
    return pattern && win32.isAbsolute(pattern) ? 'excluded by --exclude PATH' : reason;
  });
  return [...Map.groupBy(reasons, kindOf)]
    .sort(([, one], [, other]) => other.length - one.length)
    .map(([kind, all]) => `${all.length} × ${new Set(all).size === 1 ? all[0] : kind}`);
}

/** Whether the system refused to read a file, which may pass without any change of the file. */
export const isUnread = ({ code }: LeftFile): boolean => code === 'locked' || code === 'system-error';

const remedies: readonly (readonly [codes: readonly ReasonCode[], remedy: string])[] = [
  [
    ['ignore-file', 'ignored', 'account-data', 'trash', 'not-prose', 'outside-link'],
    'To read ignored, linked or non-prose files, name them directly, or pass --include GLOB.',
  ],
  [['locked'], 'Close that program, or download the file.'],
  [['no-owner', 'no-speaker'], 'To train on your side of a chat, pass --speaker with your name.'],
  [['others-mail'], 'To train on mail that others wrote, pass --no-sent-mail.'],
  [['excluded'], '--exclude none removes saved exclusions.'],
];

/** How to get back the files that were skipped by choice. */
export const remediesFor = (left: readonly LeftFile[]): string[] =>
  remedies
    .filter(([codes]) => left.some(({ code }) => code && codes.includes(code)))
    .map(([, remedy]) => remedy);

/** What to throw where a report has no text though some is needed. */
export function noText(paths: readonly string[], left: readonly LeftFile[]): DocumentsError {
  const [first, ...more] = left;
  const found =
    more.length > 0
      ? `all ${left.length} files were skipped: ${countReasons(left).join('; ')}`
      : first?.reason;
  const names = formats.map(({ name }) => name).join(', ');
  const [problem, remedy] = [
    `No text found in ${paths.join(', ')} (${found ?? 'no files'}).`,
    remediesFor(left).join(' '),
  ];
  const hasRemedy = more.length === 0 && found?.includes('. ') && first?.code !== 'no-text-field';
  return new DocumentsError(
    hasRemedy
      ? `Cannot use ${paths.join(', ')}: ${found?.replace(/\.$/, '')}.`
      : remedy
        ? withHint(problem, remedy)
        : `${problem} Supported formats: ${names}.`,
    { code: 'no-documents', paths },
  );
}

export const guessInWords = (path: string, encoding: string): string =>
  `${path}: the encoding was guessed (${encoding}). If characters are wrong, save the file as UTF-8.`;

/** One for all files with the same encoding. */
export const guessWarnings = (guesses: DocumentsReport['guesses']): readonly string[] =>
  Array.from(
    Map.groupBy(guesses, ({ guess }) => guess),
    ([guess, files]) =>
      guessInWords(`${files[0]?.path}${files.length > 1 ? ` and ${files.length - 1} more` : ''}`, guess),
  );

/** Letters as mail programs save them: one in a file, or one after another in an `mbox`. */
import { join } from 'node:path';
import PostalMime from 'postal-mime';
import { documentBytesMax, probeBytes, rowCharactersMax } from '../defaults.ts';
import { kindByHeader } from '../discarded/mail.ts';
import { noSentMail, unsentKindOf } from '../discarded/sent-mail.ts';
import { inOneLine, LeftOut } from '../errors.ts';
import { releasedMail } from '../identity/mail.ts';
import type { SourceFile } from '../source/source-file.ts';
import { blocksOfMail } from '../structure/mail-blocks.ts';
import { wholeText } from './block-texts.ts';
import type { Format, FormatOptions } from './format.ts';
import type { Texts } from './texts.ts';
import { withLineFeeds } from './tidy-lines.ts';

/** The line above each letter of an mbox. In letters, such lines begin with another sign. */
const datedSeparator = /(?<=^|\n\r?\n)From \S+ .*\d:\d\d.*\n/;
/** Also with CRLF, and before a header without a date or without the empty line above it. */
const anySeparator = new RegExp(
  String.raw`${datedSeparator.source}|(?<=^|\n\r?\n)From (?:-? ?|\S+ .*\d:\d\d.*)\r?\n(?=[\w-]+:)|(?<=\n)From .*\r?\n(?=X-(?:Mozilla-Status|Account-Key|GM-THRID):)`,
);

export const isMbox = (head: Buffer, isAsReleased = false): boolean =>
  (isAsReleased ? /^From \S+ .*\d:\d\d/ : /^From (\S+ .*\d:\d\d|-? ?\r?\n)/).test(
    head.toString('latin1', 0, 200),
  );

/** A letter begins with lines such as `Subject: The mill`. */
export function isLetter(head: Buffer, isAsReleased = false): boolean {
  // The first letter of a mailbox may be a draft, which lacks most of them.
  if (
    !isAsReleased &&
    isMbox(head) &&
    /^.*\r?\n[\w-]+:/.test(head.toString('latin1')) &&
    /^(to|message-id|mime-version|received|x-mozilla-status|x-status|x-gmail-labels):/im.test(
      head.toString('latin1'),
    )
  )
    return true;
  const [header = ''] = head.toString('latin1').split(/\r?\n\r?\n/, 1);
  const lines = header.replace(/^From .*\n/, '').split('\n');
  return (
    lines.every((line) => /^[\w-]+:|^[ \t]/.test(line)) &&
    /^from:/im.test(header) &&
    /^(message-id|mime-version|received|return-path|x-mozilla-status):/im.test(header)
  );
}

const unescaped = (text = ''): string => text.replace(/^>(>*From )/gm, '$1');

/** The letters in an mbox. Throws `LeftOut` for one that is too long. */
async function* lettersIn(chunks: AsyncIterable<Buffer>, separator: RegExp): AsyncGenerator<Buffer> {
  let rest = '';
  let wanted = 0;
  for await (const chunk of chunks) {
    rest += chunk.toString('latin1');
    if (rest.length > rowCharactersMax) throw new LeftOut(`an email of more than ${rowCharactersMax} bytes`);
    if (rest.length < wanted) continue;
    const letters = rest.split(separator);
    // The last one may go on.
    rest = letters.pop() ?? '';
    for (const letter of letters) if (letter !== '') yield Buffer.from(letter, 'latin1');
    wanted = 2 * rest.length;
  }
  for (const letter of rest.split(separator)) if (letter !== '') yield Buffer.from(letter, 'latin1');
}

const pathOf = ({ folder = '', name }: SourceFile): string => join(folder, name);

/** Apple Mail's `.emlx` has the length of its letter above it, and a property list below it. */
const appleLength = ({ extension, head }: SourceFile): RegExpExecArray | null =>
  extension === '.emlx' ? /^(\d+) *\n(?=[\w-]+:)/.exec(head.toString('latin1', 0, 200)) : null;

/**
 * Whichever format would read the file: a damaged letter or mailbox is plain text, and Apple Mail keeps
 * attachments as files. Throws `LeftOut` for what was not sent. The letters of an mbox are checked as they are read.
 */
export function checkSent(file: SourceFile): void {
  if (file.head.length === 0 || (isLetter(file.head) && isMbox(file.head))) return;
  const [path, beginning] = [pathOf(file), Buffer.from(file.text?.beginning.trimStart() ?? '')];
  if (!isLetter(file.head) && !isLetter(beginning) && !/\.(emlx?|mbo?x)$|\.mbox[\\/]|:2,[a-z]*$/i.test(path))
    return;
  if (isMbox(beginning)) throw new LeftOut('a mailbox whose messages cannot be told apart: export it again');
  const kind = unsentKindOf(file.head, path, false);
  if (kind) throw noSentMail([kind]);
}

async function* textsInMbox(file: SourceFile, options: FormatOptions): AsyncGenerator<Texts> {
  const { rows, sentMail, isAsReleased } = options;
  let [number, kept] = [0, 0];
  for await (const letter of lettersIn(file.chunks(), isAsReleased ? datedSeparator : anySeparator)) {
    const where = `email ${++number}`;
    const header = letter.subarray(0, probeBytes);
    const discarded = kindByHeader(header);
    if (discarded && options.findings.leavesOut(discarded, where)) continue;
    const unsent = sentMail !== false && unsentKindOf(header, pathOf(file), true);
    if (unsent) {
      rows.good();
      rows.drop(unsent);
      continue;
    }
    kept++;
    try {
      const email = await PostalMime.parse(letter);
      const written = { ...email, text: unescaped(email.text), html: unescaped(email.html) };
      const blocks = blocksOfMail(written, options.findings, where);
      rows.good();
      if (blocks.length === 0) continue;
      const text = wholeText(blocks, options, () => unescaped(releasedMail(email)));
      yield { ...text, ends: [text.bytes.length], numbers: [number] };
    } catch (error) {
      rows.bad(`${where}: ${inOneLine((error as Error).message)}`);
    }
  }
  if (kept === 0 && rows.dropped.length > 0) throw noSentMail(rows.dropped.map(({ what }) => what));
}

export const mail: Format = {
  name: 'mail',
  // Privacy budgets know an `.emlx` file as plain text.
  matches: (file, { isAsReleased, units }) =>
    isLetter(file.head, isAsReleased) || (!units && appleLength(file) !== null),
  async *read(file, options) {
    if (isMbox(file.head, options.isAsReleased)) return yield* textsInMbox(file, options);
    const [above = '', length = Number.POSITIVE_INFINITY] = appleLength(file) ?? [];
    const letter = (await file.whole(documentBytesMax)).subarray(above.length, above.length + Number(length));
    const email = await PostalMime.parse(letter.includes('\n') ? letter : withLineFeeds(letter));
    yield wholeText(blocksOfMail(email, options.findings), options, () => releasedMail(email));
  },
};

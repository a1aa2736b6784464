/** Letters as mail programs save them: one in a file, or one after another in an `mbox`. */
import PostalMime from 'postal-mime';
import { documentBytesMax, rowCharactersMax } from '../../defaults.ts';
import { inOneLine, LeftOut } from '../../errors.ts';
import type { Format, FormatOptions } from './format.ts';
import { textOfHtml } from './html.ts';
import { TextBatch, type Texts } from './texts.ts';

/** The line above each letter of an mbox. In letters, such lines begin with another sign. */
const separator = /(?<=^|\n\r?\n)From \S+ .*\d:\d\d.*\n/g;
const isMbox = (head: Buffer): boolean => /^From \S+ .*\d:\d\d/.test(head.toString('latin1', 0, 200));

/** A letter begins with lines such as `Subject: The mill`. */
function isLetter(head: Buffer): boolean {
  const [header = ''] = head.toString('latin1').split(/\r?\n\r?\n/, 1);
  const lines = header.replace(/^From .*\n/, '').split('\n');
  return (
    lines.every((line) => /^[\w-]+:|^[ \t]/.test(line)) &&
    /^from:/im.test(header) &&
    /^(message-id|mime-version|received|return-path|x-mozilla-status):/im.test(header)
  );
}

/** Its own text, without attachments. */
async function textOfLetter(bytes: Buffer): Promise<string> {
  const { text, html } = await PostalMime.parse(bytes);
  return text?.trim() ? `${text.trim()}\n` : textOfHtml(html ?? '');
}

/** The letters in an mbox. Throws `LeftOut` for one that is too long. */
async function* lettersIn(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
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

async function* textsInMbox(chunks: AsyncIterable<Buffer>, { rows }: FormatOptions): AsyncGenerator<Texts> {
  const batch = new TextBatch();
  let number = 0;
  for await (const letter of lettersIn(chunks)) {
    number++;
    try {
      batch.add((await textOfLetter(letter)).replace(/^>(>*From )/gm, '$1'));
      rows.good();
    } catch (error) {
      rows.bad(`email ${number}: ${inOneLine((error as Error).message)}`);
    }
    if (batch.isFull) yield batch.take();
  }
  if (!batch.isEmpty) yield batch.take();
}

export const mail: Format = {
  name: 'mail',
  matches: ({ head }) => isLetter(head),
  async *read(file, options) {
    if (isMbox(file.head)) yield* textsInMbox(file.chunks(), options);
    else yield { bytes: Buffer.from(await textOfLetter(await file.whole(documentBytesMax))) };
  },
};

import { batchBytes } from '../../defaults.ts';

const lineFeed = 10;
const carriageReturn = 13;
const isWhite = (byte: number | undefined): boolean => byte === 32 || byte === 9 || byte === lineFeed;

/** Spaces before a line's end, each run looked at once. */
const trailing = /(?<![ \t])[ \t]+\n/g;
const inMarkdown = (spaces: string, at: number, text: string): string =>
  spaces.startsWith('  ') && text[at - 1] !== '\n' ? '  \n' : '\n';

/** Old Macs ended lines so. In a text of several programs, they stand among others. */
const withLineFeeds = (bytes: Buffer): Buffer =>
  bytes.includes(carriageReturn)
    ? Buffer.from(bytes.map((byte) => (byte === carriageReturn ? lineFeed : byte)))
    : bytes;

function withoutTrailing(bytes: Buffer, isMarkdown: boolean): Buffer {
  if (!bytes.includes(' \n') && !bytes.includes('\t\n')) return bytes;
  const text = bytes.toString('latin1');
  return Buffer.from(
    isMarkdown ? text.replace(trailing, inMarkdown) : text.replace(trailing, '\n'),
    'latin1',
  );
}

/**
 * Text without what editors leave and nobody sees: spaces at the ends of lines, and empty lines at the end of the text,
 * which ends with one line feed if it has any. Two spaces break a line in Markdown, and stay there.
 */
export async function* tidyLines(chunks: AsyncIterable<Buffer>, isMarkdown: boolean): AsyncGenerator<Buffer> {
  /** White space after which the text may have ended. */
  let held: Buffer = Buffer.alloc(0);
  let hasText = false;
  let hasLines = false;
  for await (const read of chunks) {
    const chunk = withLineFeeds(read);
    const bytes = held.length === 0 ? chunk : Buffer.concat([held, chunk]);
    let end = bytes.length;
    while (end > 0 && isWhite(bytes[end - 1])) end--;
    hasText ||= end > 0;
    hasLines ||= chunk.includes(lineFeed);
    if (end === 0 && bytes.length > batchBytes) end = bytes.length;
    if (end > 0) yield withoutTrailing(bytes.subarray(0, end), isMarkdown);
    held = bytes.subarray(end);
  }
  if (hasText && hasLines) yield Buffer.of(lineFeed);
}

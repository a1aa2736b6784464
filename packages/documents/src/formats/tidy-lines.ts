import { batchBytes } from '../defaults.ts';

const lineFeed = 10;
const carriageReturn = 13;
const space = 32;
const isSpace = (byte: number | undefined): boolean => byte === space || byte === 9;
const isWhite = (byte: number | undefined): boolean => isSpace(byte) || byte === lineFeed;

/** Old Macs ended lines so. In a text of several programs, they stand among others. */
export const withLineFeeds = (bytes: Buffer): Buffer =>
  bytes.includes(carriageReturn)
    ? Buffer.from(bytes.map((byte) => (byte === carriageReturn ? lineFeed : byte)))
    : bytes;

function withoutTrailing(bytes: Buffer, isMarkdown: boolean): Buffer {
  const parts: Buffer[] = [];
  let from = 0;
  for (let end = bytes.indexOf(lineFeed); end >= 0; end = bytes.indexOf(lineFeed, end + 1)) {
    let start = end;
    while (start > 0 && isSpace(bytes[start - 1])) start--;
    if (start === end) continue;
    const isBreak =
      isMarkdown && bytes[start] === space && bytes[start + 1] === space && bytes[start - 1] !== lineFeed;
    parts.push(bytes.subarray(from, isBreak ? start + 2 : start));
    from = end;
  }
  return from === 0 ? bytes : Buffer.concat([...parts, bytes.subarray(from)]);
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

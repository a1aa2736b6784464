import { lookAheadBytes } from '../defaults.ts';
import { ChunkReader } from './chunk-reader.ts';

const lineFeed = 10;
const carriageReturn = 13;

/**
 * Without the carriage returns before line feeds, of which some programs write several; lone ones stay, or become line
 * feeds.
 */
function withoutReturns(bytes: Buffer, areLineEnds: boolean): Buffer {
  const text = Buffer.allocUnsafe(bytes.length);
  let to = 0;
  for (let from = 0; from < bytes.length;) {
    const found = bytes.indexOf(carriageReturn, from);
    const end = found < 0 ? bytes.length : found;
    to += bytes.copy(text, to, from, end);
    if (found < 0) break;
    from = found + 1;
    while (bytes[from] === carriageReturn) from++;
    if (bytes[from] !== lineFeed)
      to += text.subarray(to, to + from - found).fill(areLineEnds ? lineFeed : carriageReturn).length;
  }
  return text.subarray(0, to);
}

/**
 * UTF-8 text with the line ends of Windows, or in a file without any other those of old Macs, as `\n`. Text without
 * them passes as it is.
 */
export async function* withLineFeeds(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const source = new ChunkReader(chunks);
  let hasLineFeeds = false;
  for (let chunk = await source.peek(1); chunk.length > 0; chunk = await source.peek(1)) {
    hasLineFeeds ||= chunk.includes(lineFeed);
    if (!chunk.includes(carriageReturn)) {
      yield await source.take();
      continue;
    }
    if (!hasLineFeeds) {
      const ahead = await source.peekUntil((bytes) => bytes.includes(lineFeed), lookAheadBytes);
      hasLineFeeds = ahead.includes(lineFeed);
    }
    // A line feed may follow in the next chunk.
    const whole = await source.peekUntil((bytes) => bytes.at(-1) !== carriageReturn, 2 * lookAheadBytes);
    await source.take();
    yield withoutReturns(whole, !hasLineFeeds);
  }
}

/**
 * Text of any encoding becomes UTF-8 without a mark, its lines ended by `\n`, chunk by chunk. What is that already
 * passes as it is, without a copy.
 */
import { isAscii, isUtf8 } from 'node:buffer';
import iconv from 'iconv-lite';
import {
  binaryProbeBytes,
  codePageSampleBytes,
  decodedPieceBytes,
  lookAheadBytes,
  probeBytes,
} from '../defaults.ts';
import { ChunkReader, once } from './chunk-reader.ts';
import { codePageOf, linesBeyondAscii } from './code-page.ts';
import { withLineFeeds } from './line-ends.ts';
import { isFilledUp, unicodeOf, withoutCutLetter } from './unicode.ts';
import { isUnread } from './unread.ts';

/** Is told the code page, where it is not sure. */
export type OnGuess = (codePage: string) => void;

/** Pages name their encoding; what is valid UTF-8 is that all the same. */
const declaration =
  /<meta[^>]{1,200}?charset\s*=\s*["']?([\w:-]+)|^<\?xml[^>]{1,100}?encoding\s*=\s*["']([\w:-]+)/i;

function declaredIn(head: Buffer): string | undefined {
  const [, ofPage, ofXml] = declaration.exec(head.toString('latin1', 0, 2_000)) ?? [];
  const name = ofPage ?? ofXml;
  return name !== undefined && iconv.encodingExists(name) && !/^u(tf|cs)/i.test(name) ? name : undefined;
}

const escapeByte = 0x1b;

/** Mail and files of old Japanese systems: ASCII that switches to another alphabet. */
const isIso2022 = (bytes: Buffer): boolean => bytes.includes('\x1b$B') && bytes.includes('\x1b(');

/** Text with a few broken bytes, such as one that was cut in the middle of a letter, is learned as it is. */
function isDamagedUtf8(sample: Buffer): boolean {
  const text = sample.toString();
  const broken = text.match(/\ufffd/g)?.length ?? 0;
  return broken * 10 < (text.match(/[^\0-\x7f]/g)?.length ?? 0);
}

interface Decoder {
  write(bytes: Buffer): string;
  end(): string | undefined;
}

/** iconv-lite has no decoder for the Japanese one. */
function decoderOf(encoding: string): Decoder {
  if (encoding !== 'iso-2022-jp') return iconv.getDecoder(encoding, { stripBOM: false });
  const decoder = new TextDecoder(encoding);
  return { write: (bytes) => decoder.decode(bytes, { stream: true }), end: () => decoder.decode() };
}

async function* toUtf8(chunks: AsyncIterable<Buffer>, encoding: string): AsyncGenerator<Buffer> {
  const decoder = decoderOf(encoding);
  let half = '';
  for await (const chunk of chunks)
    for (let at = 0; at < chunk.length; at += decodedPieceBytes) {
      const text = half + decoder.write(chunk.subarray(at, at + decodedPieceBytes));
      // Some decoders cut a character that takes two of UTF-16.
      half = /[\ud800-\udbff]$/.test(text) ? text.slice(-1) : '';
      yield Buffer.from(half === '' ? text : text.slice(0, -1));
    }
  yield Buffer.from(half + (decoder.end() ?? ''));
}

/** The encoding that text beyond ASCII is in, or `undefined` for UTF-8, also where it is damaged. */
function encodingOf(ahead: Buffer, declared: string | undefined, onGuess: OnGuess): string | undefined {
  if (isUtf8(ahead) || isDamagedUtf8(linesBeyondAscii(ahead))) return undefined;
  if (declared !== undefined) return declared;
  const { name, isGuess } = codePageOf(ahead);
  if (isGuess) onGuess(name);
  return name;
}

/** UTF-8 as it is. Letters that end in the next chunk are not looked at. */
async function* utf8In(chunks: AsyncIterable<Buffer>, onGuess: OnGuess): AsyncGenerator<Buffer> {
  let isDamaged = false;
  for await (const chunk of chunks) {
    const start = chunk.subarray(0, 4).findIndex((byte) => (byte & 0xc0) !== 0x80);
    if (!isDamaged && !isUtf8(withoutCutLetter(chunk.subarray(Math.max(start, 0))))) {
      isDamaged = true;
      onGuess('UTF-8 with damaged letters');
    }
    yield chunk;
  }
}

/** Up to its first letter beyond ASCII, text is the same in all encodings but UTF-16 and UTF-32. */
async function* decodeBytes(source: ChunkReader, onGuess: OnGuess): AsyncGenerator<Buffer> {
  const head = await source.peek(probeBytes);
  const unicode = unicodeOf(head.subarray(0, probeBytes));
  await source.skip(unicode?.markBytes ?? 0);
  if (unicode && unicode.name !== 'utf-8') {
    yield* toUtf8(source, unicode.name);
    return;
  }
  let mayBeJapanese = true;
  for (let next = await source.peek(1); next.length > 0; next = await source.peek(1)) {
    if (isAscii(next) && !(mayBeJapanese && next.includes(escapeByte))) {
      yield await source.take();
      continue;
    }
    const ahead = await source.peekUntil(
      (bytes) => linesBeyondAscii(bytes).length >= codePageSampleBytes,
      lookAheadBytes,
    );
    if (isAscii(ahead)) {
      mayBeJapanese = false;
      if (isIso2022(ahead)) yield* toUtf8(source, 'iso-2022-jp');
      continue;
    }
    const sure = source.isAtEnd ? ahead : withoutCutLetter(ahead);
    const encoding = encodingOf(sure, declaredIn(head), onGuess);
    yield* encoding === undefined ? utf8In(source, onGuess) : toUtf8(source, encoding);
  }
}

async function* withoutZeros(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  for await (const chunk of chunks)
    yield chunk.includes(0) ? Buffer.from(chunk.filter((byte) => byte > 0)) : chunk;
}

export async function* decode(chunks: AsyncIterable<Buffer>, onGuess: OnGuess): AsyncGenerator<Buffer> {
  const source = new ChunkReader(chunks);
  try {
    yield* withLineFeeds(withoutZeros(decodeBytes(source, onGuess)));
  } finally {
    await source.close();
  }
}

/** Decodes what is in memory. */
export async function decodeText(bytes: Buffer, onGuess: OnGuess = () => undefined): Promise<Buffer> {
  const decoded = await Array.fromAsync(decode(once(bytes), onGuess));
  return decoded.length === 1 ? (decoded[0] as Buffer) : Buffer.concat(decoded);
}

const hasManyControls = (head: Buffer): boolean =>
  head.filter((byte) => byte < 32 && !(byte >= 8 && byte <= 13) && byte !== 27).length > head.length / 200;

/** Whether a file that begins like this is text in any encoding. */
export function isText(head: Buffer): boolean {
  if (unicodeOf(head)) return true;
  const first = head.subarray(0, binaryProbeBytes);
  if (first.includes(0) && !isFilledUp(first)) return false;
  // The head may end within a letter.
  const whole = head.subarray(0, head.findLastIndex((byte) => byte < 0x80) + 1);
  return (whole.length > 0 && isUtf8(whole)) || (!isUnread(head) && !hasManyControls(head));
}

/**
 * Text of any encoding becomes UTF-8 without a mark, its lines ended by `\n`, chunk by chunk. What is that already
 * passes as it is, without a copy. chardet names any other encoding.
 */
import { isAscii, isUtf8 } from 'node:buffer';
import { analyse } from 'chardet';
import iconv from 'iconv-lite';
import { binaryProbeBytes, controlsShareMax, probeBytes, unicodeProbeBytes } from '../defaults.ts';
import { ChunkReader, once } from './chunk-reader.ts';
import { withLineFeeds } from './line-ends.ts';

/** Receives the name of an encoding that was guessed. */
export type OnGuess = (encoding: string) => void;

const escapeByte = 0x1b;
/** iconv-lite has no decoder for it. */
const japaneseMail = 'ISO-2022-JP';

/** Code pages that also have quotation marks, or a neighbor's letters. chardet names the smaller one. */
const supersets: Readonly<Record<string, string>> = {
  'ISO-8859-1': 'windows-1252',
  'ISO-8859-8': 'windows-1255',
  'ISO-8859-9': 'windows-1254',
  'KOI8-R': 'koi8-u',
};

/** Without the last letter beyond ASCII that begins in the last bytes: it may go on after them. */
export function withoutCutLetter(bytes: Buffer): Buffer {
  const start = bytes.subarray(-3).findLastIndex((byte) => byte >= 0xc0);
  return start < 0 ? bytes : bytes.subarray(0, Math.max(bytes.length - 3, 0) + start);
}

/** Old programs fill up fields with zeros. UTF-16 has more, or other bytes that look like controls. */
const hasFewZeros = (bytes: Buffer): boolean =>
  !bytes.includes(0) ||
  bytes.filter((byte) => byte < 32 && byte !== 10 && byte !== 13).length <= controlsShareMax * bytes.length;

/** UTF-8 may have a few broken letters. */
export function encodingOf(bytes: Buffer): string {
  if (isUtf8(bytes) && hasFewZeros(bytes) && !bytes.includes(escapeByte)) return 'UTF-8';
  const start = Math.max(0, bytes.findIndex((byte) => byte >= 0x80) - probeBytes / 2) & ~3;
  const names: readonly string[] = analyse(bytes.subarray(start, start + probeBytes))
    .map(({ name }) => name)
    .filter((name) => name === japaneseMail || (name !== 'ASCII' && iconv.encodingExists(name)));
  const [best = 'windows-1252'] = names;
  if (best.startsWith('UTF') || best === japaneseMail) return best;
  return names.includes('UTF-8') ? 'UTF-8' : (supersets[best] ?? best);
}

/** Pages name their encoding; what is valid UTF-8 is that all the same. */
const declaration =
  /<meta[^>]{1,200}?charset\s*=\s*["']?([\w:-]+)|^<\?xml[^>]{1,100}?encoding\s*=\s*["']([\w:-]+)/i;

function declaredIn(head: Buffer): string | undefined {
  const [, ofPage, ofXml] = declaration.exec(head.toString('latin1', 0, 2_000)) ?? [];
  const name = ofPage ?? ofXml;
  return name !== undefined && iconv.encodingExists(name) && !/^u(tf|cs)/i.test(name) ? name : undefined;
}

function decoderOf(encoding: string): { write(bytes: Buffer): string; end(): string | undefined } {
  if (encoding !== japaneseMail) return iconv.getDecoder(encoding);
  const decoder = new TextDecoder(encoding);
  return { write: (bytes) => decoder.decode(bytes, { stream: true }), end: () => decoder.decode() };
}

async function* toUtf8(chunks: AsyncIterable<Buffer>, encoding: string): AsyncGenerator<Buffer> {
  const decoder = decoderOf(encoding);
  let half = '';
  for await (const chunk of chunks) {
    const text = half + decoder.write(chunk);
    // Some decoders cut a character that takes two of UTF-16.
    half = /[\ud800-\udbff]$/.test(text) ? text.slice(-1) : '';
    yield Buffer.from(half === '' ? text : text.slice(0, -1));
  }
  yield Buffer.from(half + (decoder.end() ?? ''));
}

/** UTF-8 as it is. Letters that end in the next chunk are not looked at. */
async function* utf8In(chunks: AsyncIterable<Buffer>, onGuess: OnGuess): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    const start = chunk.subarray(0, 4).findIndex((byte) => (byte & 0xc0) !== 0x80);
    if (!isUtf8(withoutCutLetter(chunk.subarray(Math.max(start, 0))))) onGuess('UTF-8 with damaged letters');
    yield chunk;
  }
}

async function* decodeBytes(source: ChunkReader, onGuess: OnGuess): AsyncGenerator<Buffer> {
  const head = await source.peek(probeBytes);
  if (head.toString('utf8', 0, 3) === '\ufeff') await source.skip(3);
  // Up to its first letter beyond ASCII, text is the same in all encodings but UTF-16 and UTF-32.
  if (hasFewZeros(head))
    for (let next = await source.peek(1); isAscii(next) && !next.includes(escapeByte);) {
      if (next.length === 0) return;
      yield await source.take();
      next = await source.peek(1);
    }
  const ahead = await source.peek(2 * probeBytes);
  const found = encodingOf(source.isAtEnd ? ahead : withoutCutLetter(ahead));
  const declared = found.startsWith('UTF') ? found : declaredIn(head);
  if (declared === undefined) onGuess(found);
  yield* found === 'UTF-8' ? utf8In(source, onGuess) : toUtf8(source, declared ?? found);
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

/** Of UTF-16, the characters that binary data give. */
const unassigned = /[\p{Co}\p{Cs}]/gu;

/** Whether a file that begins like this is text in any encoding. */
export function isText(head: Buffer): boolean {
  const first = head.subarray(0, binaryProbeBytes);
  if (isUtf8(withoutCutLetter(first)) && hasFewZeros(first)) return true;
  const encoding = encodingOf(first.subarray(0, unicodeProbeBytes));
  const text = iconv.decode(first, encoding.startsWith('UTF') ? encoding : 'latin1');
  const controls = Buffer.from(text).filter(
    (byte) => byte < 8 || (byte > 13 && byte < 32 && byte !== escapeByte),
  );
  return (
    !controls.includes(0) && controls.length + (text.match(unassigned)?.length ?? 0) <= text.length / 200
  );
}

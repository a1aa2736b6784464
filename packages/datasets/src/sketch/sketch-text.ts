import { crc32 } from 'node:zlib';
import type { DataSettings } from '@murmuration/base';
import { readBeginning, TextMarker, type TextPiece } from '@murmuration/documents';
import { sketchSizes } from '../defaults.ts';
import { hashOf, type Sketch } from './sketch.ts';

/** Adds lines and phrases, without case, punctuation and spacing. */
export function sketchWords(sketch: Sketch, file: string, texts: readonly string[]): void {
  const { lineWordsMin, phraseWords, phrasesPerHash } = sketchSizes;
  const [lines, phrases]: [bigint[], bigint[]] = [[], []];
  for (const text of texts) {
    const byLine = text
      .normalize('NFKC')
      .toLowerCase()
      .split('\n')
      .map((line) => line.match(/[\p{L}\p{M}\p{N}]{1,32}/gu) ?? []);
    for (const words of byLine) if (words.length >= lineWordsMin) lines.push(hashOf(words.join(' ')));
    const words = byLine.flat();
    for (let end = phraseWords; end <= words.length; end++) {
      const phrase = words.slice(end - phraseWords, end).join(' ');
      if (crc32(phrase) % phrasesPerHash === 0) phrases.push(hashOf(phrase));
    }
  }
  sketch.add('lines', file, lines);
  sketch.add('phrases', file, phrases);
}

/** Adds a file's first documents as a privacy budget marks them. Returns their texts, and of conversations the turns. */
export async function sketchDocuments(
  sketch: Sketch,
  file: string,
  options: DataSettings & { readonly bytesMax: number },
): Promise<readonly string[]> {
  const marker = new TextMarker(undefined);
  const [texts, long, short]: [string[], bigint[], bigint[]] = [[], [], []];
  function take(piece: TextPiece): void {
    const { turns, bytes } = piece;
    for (const { content } of turns ?? [{ content: Buffer.from(bytes).toString() }]) texts.push(content);
    const mark = marker.take(piece)?.content.readBigUInt64LE();
    if (mark !== undefined)
      (!turns && bytes.length >= sketchSizes.documentBytesMin ? long : short).push(mark);
  }
  await readBeginning(
    [file],
    { take, recall: () => undefined, keep: () => 0, drop() {} },
    { ...options, units: {}, isAsReleased: true },
  );
  sketch.add('samples', file, long);
  sketch.add('records', file, short);
  return texts;
}

/**
 * Recognizes text that was edited or exported again, by a MinHash sample of its phrases (Broder 1997). It reads only the
 * beginnings of the largest files, so it is a guard against mistakes and no proof.
 */
import { crc32 } from 'node:zlib';
import { beginningOf, largestFiles } from './fingerprints.ts';

const filesMax = 16;
const readBytes = 128 * 1_024;
/** Long enough to differ between the people of one template. */
const phraseWords = 8;
const sampleSize = 64;
/** A date in front of each short record changes about half of all phrases. */
const commonShareMin = 1 / 4;

/** Hashes of all phrases, each with a file that has it. */
export function phrasesIn(paths: readonly string[]): ReadonlyMap<number, string> {
  const phrases = new Map<number, string>();
  for (const file of largestFiles(paths, filesMax)) {
    const words =
      beginningOf(file, readBytes)
        ?.toString()
        .match(/[\p{L}\p{N}]{1,32}/gu) ?? [];
    for (let at = 0; at + phraseWords <= words.length; at++)
      phrases.set(crc32(words.slice(at, at + phraseWords).join(' ')), file.path);
  }
  return phrases;
}

/** Empty for text that is too short to be told from other text. */
export function phraseSampleOf(paths: readonly string[]): readonly number[] {
  const hashes = Uint32Array.from(phrasesIn(paths).keys()).sort();
  return hashes.length < sampleSize ? [] : [...hashes.subarray(0, sampleSize)];
}

/** A file with some of the sample, if the phrases have enough of it. */
export function fileSharing(
  sample: readonly number[],
  phrases: ReadonlyMap<number, string>,
): string | undefined {
  const files = sample.flatMap((hash) => phrases.get(hash) ?? []);
  return files.length >= commonShareMin * sampleSize ? files[0] : undefined;
}

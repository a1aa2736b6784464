/** A transcript is too short to show its code page, so all that are not Unicode are taken to share one. */

import { encodingOf, guessInWords, probeBytes } from '@murmuration/documents';
import iconv from 'iconv-lite';
import { readText } from '../images/read-text.ts';
import { transcriptBytesMax } from './defaults.ts';

export interface TranscriptReader {
  read(path: string): string;
  /** About what has been read. */
  warnings(): readonly string[];
}

function sampleOf(paths: readonly string[]): Buffer {
  let sample = '';
  const take = (bytes: Buffer): string => (sample += `${bytes.toString('latin1')}\n`);
  for (const path of paths)
    try {
      if (sample.length < probeBytes) readText(path, transcriptBytesMax, take);
    } catch {
      // Reported when the file is needed.
    }
  return Buffer.from(sample, 'latin1');
}

export function createTranscriptReader(transcripts: readonly string[]): TranscriptReader {
  let page: { readonly name: string; readonly path: string } | undefined;
  return {
    read: (path) =>
      readText(path, transcriptBytesMax, (bytes) => {
        page ??= { name: encodingOf(sampleOf([...new Set([path, ...transcripts])])), path };
        return iconv.decode(bytes, page.name);
      }),
    warnings: () => (page ? [guessInWords(page.path, page.name)] : []),
  };
}

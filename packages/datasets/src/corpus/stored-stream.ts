import { closeSync } from 'node:fs';
import type { TokenStream } from '@murmuration/recipe/ingredients';
import { openWhenFree } from '@murmuration/system';
import type { Tokenizer } from '@murmuration/tokenizer';
import { diskError } from '../errors.ts';
import { lastAtMost } from '../sampling/sample-plan.ts';
import { type Extent, readWhole } from './column.ts';
import type { TextCounts } from './file-writer.ts';
import { tokenBytesOf, unpackTokens } from './stored-tokens.ts';

/** Where tokens lie, for programs that read them by themselves. */
export interface TokenFile {
  readonly path: string;
  /** Of a token; the highest one says that it is read and never predicted. Little-endian. */
  readonly bits: 16 | 32;
  /** They make one stream in this order; `start` counts bytes. */
  readonly parts: readonly { readonly start: number; readonly tokens: number }[];
}

/** A stream on disk; it holds its file open. */
export interface StoredStream extends TokenStream {
  file(): TokenFile;
  close(): void;
}

/** Parts of a file that make a stream. */
export interface StreamParts {
  /** Where each one begins in the file, in bytes. */
  readonly starts: Float64Array;
  /** Where each one begins in the stream, in tokens; after them its length. */
  readonly begins: Float64Array;
}

/** Extents that touch each other become one part. */
export function partsOf(
  extents: readonly Extent[],
  { vocabulary }: Pick<Tokenizer, 'vocabulary'>,
): StreamParts {
  const merged: Extent[] = [];
  for (const { start, end } of extents) {
    if (start === end) continue;
    const last = merged.at(-1);
    if (last?.end === start) merged[merged.length - 1] = { start: last.start, end };
    else merged.push({ start, end });
  }
  const size = tokenBytesOf(vocabulary);
  const begins = new Float64Array(merged.length + 1);
  merged.forEach(({ start, end }, index) => {
    begins[index + 1] = (begins[index] as number) + (end - start) / size;
  });
  return { starts: Float64Array.from(merged, ({ start }) => start), begins };
}

/** Reads parts of a file as one stream. Throws `CorpusError` `disk`. */
export function openStoredStream(
  path: string,
  init: {
    readonly tokenizer: Pick<Tokenizer, 'vocabulary' | 'isText'>;
    readonly parts: StreamParts;
    readonly bytes: number;
    readonly textTokens: number;
  },
): StoredStream {
  const { tokenizer, bytes, textTokens } = init;
  const { starts, begins } = init.parts;
  const size = tokenBytesOf(tokenizer.vocabulary);
  let file: number;
  try {
    file = openWhenFree(path, 'r');
  } catch (error) {
    throw diskError(error, 'open', path);
  }
  let stored = new Uint8Array();

  const partBegins = begins.subarray(0, starts.length);

  return {
    length: begins[starts.length] as number,
    bytes,
    textTokens,
    isText: (token) => tokenizer.isText(token),
    read(start, target) {
      if (stored.length < size * target.length) stored = new Uint8Array(size * target.length);
      let part = lastAtMost(partBegins, start);
      for (let at = 0; at < target.length; part++) {
        const place = start + at - (begins[part] as number);
        const count = Math.min(
          target.length - at,
          (begins[part + 1] as number) - (begins[part] as number) - place,
        );
        const bytesHere = Buffer.from(stored.buffer, 0, size * count);
        readWhole(file, bytesHere, (starts[part] as number) + size * place, path);
        unpackTokens(
          size === 2 ? new Uint16Array(stored.buffer, 0, count) : new Uint32Array(stored.buffer, 0, count),
          target.subarray(at, at + count),
        );
        at += count;
      }
    },
    file: () => ({
      path,
      bits: size === 2 ? 16 : 32,
      parts: Array.from(starts, (start, index) => ({
        start,
        tokens: (begins[index + 1] as number) - (begins[index] as number),
      })),
    }),
    close: () => closeSync(file),
  };
}

/** What a corpus is read by. */
export interface Streams {
  readonly training: TokenStream;
  /** Where the tokens to train on lie. */
  trainingFile(): TokenFile;
  /** What is measured of the text that is never trained on; empty where there is too little, or all repeats itself. */
  readonly heldOut: TokenStream;
  /** Answers whose reasoning the chat template omits or turns off. */
  readonly lostReasoning?: number;
  /** The streams cannot be read afterwards. */
  close(): void;
}

/** The two sides that were made of these files. */
export const streamsOf = (
  training: StoredStream,
  heldOut: StoredStream,
  files: readonly TextCounts[],
): Streams => ({
  training,
  trainingFile: () => training.file(),
  heldOut,
  lostReasoning: files.reduce((sum, { lostReasoning = 0 }) => sum + lostReasoning, 0),
  close() {
    training.close();
    heldOut.close();
  },
});

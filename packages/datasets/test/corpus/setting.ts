/** Texts, folders and readings that the tests share. */
import { createHash } from 'node:crypto';
import type { TestContext } from 'node:test';
import { createRandom } from '@murmuration/base';
import type { TokenStream } from '@murmuration/recipe/ingredients';
import { byteTokenizer } from '@murmuration/tokenizer';
import type { TextTaker } from '../../../documents/src/text-taker.ts';
import type { Corpus, CorpusInit } from '../../src/corpus/corpus.ts';
import { createCorpus } from '../../src/corpus/create-corpus.ts';

/** A file as somebody reads it: its texts. */
export interface TestFile {
  readonly path: string;
  readonly texts: readonly string[];
  readonly modifiedMs?: number;
}

const words = [
  'the',
  'flock',
  'turns',
  'as',
  'one',
  'звезда',
  'étourneau',
  'चिड़िया',
  'طائر',
  'nobody',
  'leads',
];

/** Lines of 3 to 30 words, the same for the same seed and numbers. */
export const textOf = (seed: string, count: number, from = 0): string =>
  Array.from({ length: count }, (_, i) => {
    const random = createRandom(`${seed} ${from + i}`);
    const line = Array.from({ length: 3 + random.below(28) }, () => words[random.below(words.length)]);
    return `#${from + i} ${line.join(' ')}\n`;
  }).join('');

/** Gives a taker the files in pieces of up to `pieceBytes`; returns the paths that it had to read. */
export async function readInto(
  taker: TextTaker,
  files: readonly TestFile[],
  pieceBytes = 10_000,
): Promise<string[]> {
  const read: string[] = [];
  const known = new Set<string>();
  for (const { path, texts, modifiedMs = 0 } of files) {
    const all = Buffer.from(texts.join('\n'));
    const mark = { path, size: all.length, modifiedMs };
    const recalled = taker.recall(mark);
    if (recalled) {
      if (known.has(recalled.digest)) taker.drop(recalled);
      else taker.keep(recalled);
      known.add(recalled.digest);
      continue;
    }
    read.push(path);
    for (const text of texts) {
      const bytes = Buffer.from(text);
      for (let at = 0; at < bytes.length; at += pieceBytes)
        await taker.take({
          bytes: bytes.subarray(at, at + pieceBytes),
          isContinued: at + pieceBytes < bytes.length,
        });
    }
    const digest = createHash('sha256').update(all).digest('hex');
    const file = {
      ...mark,
      format: 'text',
      documents: texts.length,
      bytes: all.length,
      beginning: '',
      digest,
    };
    if (known.has(digest)) taker.drop(file);
    else taker.keep(file);
    known.add(digest);
  }
  return read;
}

export const seed = 'run';

/** A corpus of these files, closed after the test; its report is the paths that were read. */
export async function corpusOf(
  test: TestContext,
  directory: string,
  files: readonly TestFile[],
  { pieceBytes, ...changes }: Partial<CorpusInit> & { readonly pieceBytes?: number } = {},
): Promise<Corpus<string[]>> {
  const corpus = await createCorpus({ directory, seed, tokenizer: byteTokenizer, ...changes }, (taker) =>
    readInto(taker, files, pieceBytes),
  );
  test.after(() => corpus.close());
  return corpus;
}

export function tokensOf(stream: TokenStream): number[] {
  const tokens = new Uint32Array(stream.length);
  stream.read(0, tokens);
  return [...tokens];
}

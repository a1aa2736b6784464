import { join } from 'node:path';
import type { Tokenizer } from '@murmuration/tokenizer';
import { attemptsMax, heldOutShare } from '../defaults.ts';
import { diskError } from '../errors.ts';
import { thresholdOf } from '../split/split.ts';
import { splitColumns } from './column.ts';
import type { Corpus, CorpusInit, ReadInto } from './corpus.ts';
import type { CorpusTaker } from './corpus-taker.ts';
import { followProgress } from './follow-progress.ts';
import { measuredName, noteMissing, noteReading, type Reading, sameReading } from './last-reading.ts';
import { readKnown } from './read-known.ts';
import { canSplitExactly, chooseSmallSplit, isSmall } from './small-split.ts';
import { spansOf } from './spans.ts';
import { openStoredStream, partsOf, type Streams, streamsOf } from './stored-stream.ts';
import { type Split, type SplitMaking, takeSplit } from './take-split.ts';
import { type StoredFile, TokenStore } from './token-store.ts';
import { withoutStale } from './without-stale.ts';

function openStreams(
  directory: string,
  tokenizer: Tokenizer,
  files: readonly StoredFile[],
  reading: Reading,
): Streams {
  const training = openStoredStream(join(directory, 'training'), {
    tokenizer,
    parts: partsOf(
      files.map(({ extents }) => extents.training),
      tokenizer,
    ),
    bytes: files.reduce((sum, { bytes }) => sum + bytes, 0),
    textTokens: files.reduce((sum, { textTokens }) => sum + textTokens, 0),
  });
  const heldOut = openStoredStream(join(directory, measuredName), {
    ...reading,
    tokenizer,
    parts: partsOf([{ start: 0, end: reading.size }], tokenizer),
  });
  return streamsOf(
    { ...training, spans: () => spansOf(join(directory, 'spans'), files, tokenizer) },
    { ...heldOut, spans: () => reading.spans },
    files,
  );
}

const usualSplit = ({ heldOut = heldOutShare }: CorpusInit): Split => ({ threshold: heldOut });

const isUsual = (init: CorpusInit, { threshold, small }: Split): boolean =>
  !small && threshold === usualSplit(init).threshold;

/** Little text is split by a rule of its own, and must not push out what was read before. */
const folderOf = (init: CorpusInit, split: Split): string =>
  join(init.directory, isUsual(init, split) ? 'tokens' : 'few-tokens');

const makingOf = ({ tokenizer, seed, learnsAll = false }: CorpusInit, split: Split): SplitMaking => {
  const { vocabulary, begin, end } = tokenizer;
  return { seed, vocabulary, begin, end, learnsAll, ...split };
};

/** The whole text decides the split of little text: then this is how to read it again. */
interface OtherSplit {
  readonly other: Split;
  readonly missing: readonly string[];
}

/** Absent where the text has been read with the split that it needs. */
async function otherSplit(
  init: CorpusInit,
  { split, taker }: { readonly split: Split; readonly taker: CorpusTaker },
  read: ReadInto<unknown>,
): Promise<Split | undefined> {
  const { threshold: share } = usualSplit(init);
  if (share === 0 || split.small || init.split) return undefined;
  const { kept: files, drawn } = taker;
  if (isSmall(files)) return { threshold: 0, small: await chooseSmallSplit(init, { files, share }, read) };
  const threshold = drawn.lowest < drawn.highest ? thresholdOf(share, drawn) : 0;
  return threshold === split.threshold ? undefined : { threshold };
}

/** By chance the hash may hold out only segments that training repeats. Then others are chosen, if there are any. */
async function splitWithoutRepeats(
  init: CorpusInit,
  split: Split,
  files: readonly StoredFile[],
  reading: Reading,
  read: ReadInto<unknown>,
): Promise<Split | undefined> {
  const { threshold: share } = usualSplit(init);
  if (reading.segments > 0 || share === 0 || split.small || init.split || !canSplitExactly(files))
    return undefined;
  const small = await chooseSmallSplit({ ...init, hasPassages: false }, { files, share }, read);
  return small.heldOut.length > 0 ? { threshold: 0, small } : undefined;
}

async function readOnce<Report>(
  init: CorpusInit,
  split: Split,
  read: ReadInto<Report>,
): Promise<Corpus<Report> | OtherSplit> {
  const { tokenizer } = init;
  const making = makingOf(init, split);
  let store = TokenStore.open(folderOf(init, split), making, splitColumns);
  try {
    const taker = takeSplit(store, { tokenizer, ...making });
    const { signal } = taker;
    const report = await read(taker, { signal, onProgress: followProgress(init.onProgress, taker) });
    signal.throwIfAborted();
    store.flush();
    const missing = isUsual(init, split) ? noteMissing(store, taker.kept) : [];
    const other = await otherSplit(init, { split, taker }, read);
    if (other) return { other, missing };
    store = withoutStale(store, taker.kept, making);
    const files = taker.kept.map(({ file }) => store.find(file) as StoredFile);
    const reading = noteReading(store, files, tokenizer);
    const exact = await splitWithoutRepeats(init, split, files, reading, read);
    if (exact) return { other: exact, missing };
    return { report, missing, split, ...openStreams(store.directory, tokenizer, files, reading) };
  } finally {
    store.close();
  }
}

async function recallOnce<Report>(
  init: CorpusInit,
  split: Split,
  read: ReadInto<Report>,
): Promise<Corpus<Report> | OtherSplit | undefined> {
  const { tokenizer } = init;
  const making = makingOf(init, split);
  const folder = folderOf(init, split);
  // Opening it for another split would remove what a peer trains on.
  if (!TokenStore.isMadeBy(folder, making)) return undefined;
  const store = TokenStore.open(folder, making, splitColumns);
  try {
    const taker = takeSplit(store, { tokenizer, ...making });
    const known = await readKnown(taker, read);
    if (!known) return undefined;
    const other = await otherSplit(init, { split, taker }, read);
    if (other) return { other, missing: [] };
    const reading = sameReading(store, taker.kept);
    if (!reading) return undefined;
    const exact = await splitWithoutRepeats(init, split, taker.kept, reading, read);
    if (exact) return { other: exact, missing: [] };
    const streams = openStreams(store.directory, tokenizer, taker.kept, reading);
    return { ...known, missing: [], split, ...streams };
  } finally {
    store.close();
  }
}

/** Tries once more where the text is so little that all of it decides what is held out. */
async function withSplit<Result extends Corpus<unknown> | undefined>(
  init: CorpusInit,
  once: (split: Split) => Promise<Result | OtherSplit>,
): Promise<Result> {
  let split = init.split ?? usualSplit(init);
  const missing: string[] = [];
  for (let attempts = 0; attempts < attemptsMax; attempts++) {
    const result = await once(split);
    if (!result) return result;
    for (const path of result.missing) missing.push(path);
    if (!('other' in result)) return { ...result, missing };
    split = result.other;
  }
  throw diskError(new Error('the data files keep changing'), 'read', init.directory);
}

/**
 * Makes tokens of what `read` gives, and splits them. `read` is called three times for little text. Throws
 * `CorpusError`, and what `read` throws.
 */
export const createCorpus = <Report>(init: CorpusInit, read: ReadInto<Report>): Promise<Corpus<Report>> =>
  withSplit(init, (split) => readOnce(init, split, read));

/** The corpus that a folder has, if `read` gives exactly the files that it was made of last. Reads only little text. */
export const recallCorpus = <Report>(
  init: CorpusInit,
  read: ReadInto<Report>,
): Promise<Corpus<Report> | undefined> => withSplit(init, (split) => recallOnce(init, split, read));

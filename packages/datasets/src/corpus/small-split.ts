/**
 * The split of a small data set. What is held out there is knowledge that the model never gets, so it is an exact share
 * of fine segments: sentences, records or conversations.
 */

import type { TextTaker } from '@murmuration/documents';
import { smallBytesMax, smallConversationsMax, smallTextBytesMax, splitDocumentsMin } from '../defaults.ts';
import { isKnown } from '../split/split.ts';
import type { CorpusInit, ReadInto } from './corpus.ts';
import { noColumns, type SeenSegment, type SmallSplit, TextWriter } from './text-writer.ts';
import type { StoredFile } from './token-store.ts';

const sum = (files: readonly StoredFile[], of: (stored: StoredFile) => number): number =>
  files.reduce((all, one) => all + of(one), 0);

/** Whether all of their segments can be compared in memory. */
export const canSplitExactly = (files: readonly StoredFile[]): boolean =>
  sum(files, ({ file }) => file.bytes) < smallBytesMax;

export const isSmall = (files: readonly StoredFile[]): boolean =>
  sum(files, ({ plainBytes }) => plainBytes) < smallTextBytesMax &&
  sum(files, ({ conversations }) => conversations) < smallConversationsMax &&
  canSplitExactly(files);

/**
 * The lowest draws, of segments that the rest does not repeat. Where the share is less than one segment, only a handful
 * of documents can spare one.
 */
function chooseHeldOut(segments: readonly SeenSegment[], share: number, documents: number): number[] {
  const occurrences = new Map<number, number>();
  for (const { lines } of segments)
    for (const key of new Set(lines.map(({ key }) => key)))
      occurrences.set(key, (occurrences.get(key) ?? 0) + 1);
  const bytesOf = (lines: SeenSegment['lines']): number => lines.reduce((sum, { bytes }) => sum + bytes, 0);
  const isRepeated = ({ lines }: SeenSegment): boolean =>
    isKnown(bytesOf(lines.filter(({ key }) => occurrences.get(key) !== 1)), bytesOf(lines));
  const distinct = new Set(segments.map(({ draw }) => draw)).size;
  const wanted = share * distinct;
  const least = Math.min(documents, distinct) < splitDocumentsMin ? 0 : 1;
  // The directions of a translation share a draw.
  return [...new Set(segments.filter((segment) => !isRepeated(segment)).map(({ draw }) => draw))]
    .sort((left, right) => left - right)
    .slice(0, wanted < 1 ? least : Math.round(wanted));
}

/** Reads `files` once more, and keeps none of their tokens. */
export async function chooseSmallSplit(
  { tokenizer, seed, learnsAll = false, hasPassages = false }: CorpusInit,
  { files, share }: { readonly files: readonly StoredFile[]; readonly share: number },
  read: ReadInto<unknown>,
): Promise<SmallSplit> {
  // Records stay whole: they may be conversations that somebody has formatted already.
  const hasRecords = files.some(({ file, conversations }) => file.documents - conversations > 1);
  const cuts = { bySentence: !hasRecords, hasPassages };
  const segments: SeenSegment[] = [];
  let kept = 0;
  const writer = new TextWriter({
    columns: noColumns,
    tokenizer,
    seed,
    learnsAll,
    threshold: 0,
    small: { ...cuts, heldOut: [] },
    heldOutBytes: () => 0,
    onSegment: (segment) => segments.push(segment),
  });
  const taker: TextTaker = {
    recall: () => undefined,
    take: (piece) => writer.take(piece),
    keep() {
      kept = segments.length;
      return writer.finish().tokens;
    },
    drop() {
      segments.length = kept;
      writer.reset();
    },
  };
  await read(taker, { signal: new AbortController().signal, onProgress: () => undefined });
  const documents = sum(files, ({ file }) => file.documents);
  return { ...cuts, heldOut: chooseHeldOut(segments, share, documents) };
}

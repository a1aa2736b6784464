import { CorpusTaker } from './corpus-taker.ts';
import { type SmallSplit, TextWriter, type TextWriterInit } from './text-writer.ts';
import type { Making, TokenStore } from './token-store.ts';

/** Which segments are held out: those that draw less than the threshold, or those that a small data set names. */
export interface Split {
  readonly threshold: number;
  readonly small?: SmallSplit | undefined;
}

/** What decides what becomes of text that is split while it is read. */
export interface SplitMaking extends Making, Split {
  readonly seed: string;
}

/** Takes texts, and puts each segment on its side. */
export const takeSplit = (
  store: TokenStore,
  init: Omit<TextWriterInit, 'columns' | 'heldOutBytes'>,
  noteEveryMs?: number,
): CorpusTaker =>
  new CorpusTaker(
    store,
    (heldOutBytes) => new TextWriter({ ...init, columns: store.columns, heldOutBytes }),
    noteEveryMs,
  );

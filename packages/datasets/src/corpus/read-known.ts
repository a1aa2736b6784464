import type { TextTaker } from '@murmuration/documents';
import type { ReadInto } from './corpus.ts';

/** What `read` gives where the taker recalls every file; reads no text otherwise. */
export async function readKnown<Report>(
  taker: TextTaker,
  read: ReadInto<Report>,
): Promise<{ readonly report: Report } | undefined> {
  const unknown = new AbortController();
  const known: TextTaker = {
    recall: (mark) => taker.recall(mark),
    take() {
      unknown.abort();
      unknown.signal.throwIfAborted();
    },
    keep: (file) => taker.keep(file),
    drop: (double) => taker.drop(double),
  };
  try {
    const report = await read(known, { signal: unknown.signal, onProgress: () => undefined });
    return unknown.signal.aborted ? undefined : { report };
  } catch (error) {
    if (unknown.signal.aborted) return undefined;
    throw error;
  }
}

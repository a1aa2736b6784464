import type { ReadingOptions } from './formats/reading.ts';
import { readTexts } from './read-texts.ts';
import type { DocumentsReport } from './report.ts';
import type { ReadFile, TextTaker } from './text-taker.ts';

const unknown: ReadFile = {
  path: '',
  size: 0,
  modifiedMs: 0,
  format: '',
  documents: 0,
  bytes: 0,
  beginning: '',
  digest: '',
};

/** Reads texts until there are `bytesMax` of them, in whatever file that is; then there is no report. */
export async function readBeginning(
  paths: readonly string[],
  taker: TextTaker,
  { bytesMax, ...options }: Omit<ReadingOptions, 'signal'> & { readonly bytesMax: number },
): Promise<DocumentsReport | undefined> {
  const enough = new AbortController();
  let bytes = 0;
  const limited: TextTaker = {
    recall: (file) => taker.recall(file),
    async take(piece) {
      bytes += piece.bytes.length;
      const isLast = bytes >= bytesMax;
      await taker.take(isLast ? { ...piece, isContinued: false } : piece);
      if (isLast) enough.abort();
      enough.signal.throwIfAborted();
    },
    keep: (file) => taker.keep(file),
    drop() {
      if (enough.signal.aborted) taker.keep(unknown);
      else taker.drop();
    },
  };
  try {
    const report = await readTexts(paths, limited, { ...options, signal: enough.signal });
    return enough.signal.aborted ? undefined : report;
  } catch (error) {
    if (!enough.signal.aborted) throw error;
    return undefined;
  }
}

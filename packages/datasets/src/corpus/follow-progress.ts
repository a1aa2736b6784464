import { corpusProgressEveryMs } from '../defaults.ts';
import type { CorpusInit } from './corpus.ts';
import { createPace, type FilesRead } from './reading-pace.ts';

/** What takes no longer than `corpusProgressEveryMs` is not told of. */
export function followProgress(
  onProgress: CorpusInit['onProgress'],
  taker: { noteProgress(read: FilesRead): void },
): (read: FilesRead) => void {
  const secondsLeft = createPace();
  const startedMs = performance.now();
  let toldMs = startedMs;
  return (read) => {
    taker.noteProgress(read);
    const isEnd = read.doneBytes === read.totalBytes && toldMs > startedMs;
    if (performance.now() - toldMs < corpusProgressEveryMs && !isEnd) return;
    toldMs = performance.now();
    onProgress?.({ ...read, secondsLeft: secondsLeft(read) });
  };
}

import type { CorpusInit } from './corpus.ts';
import { progressEveryMs } from './defaults.ts';
import { createPace, type FilesRead } from './reading-pace.ts';

/** What takes no longer than `progressEveryMs` is not told of. */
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
    if (performance.now() - toldMs < progressEveryMs && !isEnd) return;
    toldMs = performance.now();
    onProgress?.({ ...read, secondsLeft: secondsLeft(read) });
  };
}

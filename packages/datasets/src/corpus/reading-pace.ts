import { paceWindowMs } from '../defaults.ts';

/** How far the files are read, by their sizes on disk. */
export interface FilesRead {
  readonly doneBytes: number;
  readonly totalBytes: number;
}

/** The time left by the pace of the last half minute: files that are known take none, and formats differ. */
export function createPace(
  now: () => number = () => performance.now(),
): (read: FilesRead) => number | undefined {
  const marks: { readonly timeMs: number; readonly doneBytes: number }[] = [];
  return ({ doneBytes, totalBytes }) => {
    const timeMs = now();
    marks.push({ timeMs, doneBytes });
    while (marks.length > 2 && timeMs - (marks[1]?.timeMs ?? 0) >= paceWindowMs) marks.shift();
    const [first] = marks;
    const bytes = doneBytes - (first?.doneBytes ?? 0);
    const ms = timeMs - (first?.timeMs ?? 0);
    return bytes > 0 && ms > 0 ? ((totalBytes - doneBytes) * ms) / bytes / 1_000 : undefined;
  };
}

import type { ReadingProgress } from '@murmuration/datasets';
import { formatBytes, formatDuration } from '../words/format.ts';
import { createLiveView } from './live-view.ts';

/** One line on the error output that says how far the data are read. */
export interface ReadingView {
  show(progress: ReadingProgress): void;
  close(): void;
}

export function readingParts({ doneBytes, totalBytes, secondsLeft }: ReadingProgress): readonly string[] {
  const share = Math.floor((100 * doneBytes) / Math.max(1, totalBytes));
  return [
    `${formatBytes(doneBytes)} of ${formatBytes(totalBytes)}`,
    `${share} %`,
    ...(secondsLeft === undefined ? [] : [`${formatDuration(1_000 * secondsLeft)} left`]),
  ];
}

export const readingLine = (progress: ReadingProgress): string =>
  `reading data: ${readingParts(progress).join(', ')}`;

/** Only a terminal shows it. */
export function createReadingView(): ReadingView {
  if (!process.stderr.isTTY) return { show: () => undefined, close: () => undefined };
  const view = createLiveView({ output: process.stderr });
  return {
    show: (progress) => view.show([readingLine(progress)]),
    close() {
      view.show([]);
      view.close();
    },
  };
}

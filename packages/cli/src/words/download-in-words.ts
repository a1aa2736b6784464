import { second } from '@murmuration/base';
import type { ReadingProgress } from '@murmuration/datasets';
import type { PeerEvent } from '@murmuration/peer';
import { formatBytes, formatDuration } from './format.ts';
import { peersInWords } from './peer-names.ts';
import { runPartInWords } from './run-part-in-words.ts';

export type DownloadEvent = Extract<PeerEvent, { kind: 'fetching' | 'downloading' }>;

/** What is being downloaded. */
export const downloadName = (event: DownloadEvent): string =>
  event.kind === 'fetching' ? runPartInWords(event.what) : `state of round ${event.round}`;

export const percentOf = ({ bytes, size }: DownloadEvent): string =>
  `${Math.floor((100 * bytes) / Math.max(1, size))} %`;

/** Bytes, rate, time left and sources, as far as they are known. */
export const downloadParts = ({
  bytes,
  size,
  sources,
  bytesPerSecond,
  secondsLeft,
}: DownloadEvent): string[] => [
  `${formatBytes(bytes)} of ${formatBytes(size)}`,
  ...(bytesPerSecond ? [`${formatBytes(bytesPerSecond)}/s`] : []),
  ...(secondsLeft ? [`${formatDuration(secondsLeft * second)} left`] : []),
  ...(sources ? [`from ${peersInWords(sources)}`] : []),
];

/** The same as one line of a log. */
export function downloadLine(event: DownloadEvent): string {
  const [bytes, ...others] = downloadParts(event);
  return `fetching the ${downloadName(event)}: ${[bytes, percentOf(event), ...others].join(', ')}`;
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

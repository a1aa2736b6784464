/** How far a peer is with downloading, reading and saving. */

import { second } from '@murmuration/base';
import type { ReadingProgress } from '@murmuration/datasets';
import type { PeerEvent } from '@murmuration/peer';
import { formatBytes, formatDuration } from '@murmuration/system/command';
import { peersInWords } from './peer-names.ts';

type RunPart = Extract<PeerEvent, { kind: 'waiting' }>['for'];

/** The values of events are fixed; these two have other names in the manual. */
const names: Readonly<Partial<Record<RunPart, string>>> = {
  'first weights': 'initial weights',
  checkpoint: 'trusted block',
};

/** What a joining peer fetches before its engine can start. */
export const runPartInWords = (part: RunPart): string => names[part] ?? part;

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

/** What a stopping peer has saved so far. */
export const savingInWords = ({ bytes, size }: Extract<PeerEvent, { kind: 'saving' }>): string =>
  size === undefined
    ? `the trainer's state: ${formatBytes(bytes)}`
    : `the checkpoint: ${formatBytes(bytes)} of ${formatBytes(size)}`;

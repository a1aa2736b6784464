import type { PeerEvent } from '@murmuration/peer';
import { formatBytes } from './format.ts';

/** What a stopping peer has saved so far. */
export const savingInWords = ({ bytes, size }: Extract<PeerEvent, { kind: 'saving' }>): string =>
  size === undefined
    ? `the trainer's state: ${formatBytes(bytes)}`
    : `the checkpoint: ${formatBytes(bytes)} of ${formatBytes(size)}`;

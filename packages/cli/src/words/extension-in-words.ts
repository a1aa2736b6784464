import type { Extension } from '@murmuration/run';
import { formatShare } from './format.ts';

/** What comes of a founder's wish, and what is still to be done for it. */
export function extensionInWords(
  { rounds, before, round, founders, needed, floor }: Extension,
  isRunning: boolean,
): string[] {
  const missing = needed - founders.length;
  const isOver = round >= before;
  return [
    missing > 0
      ? `${founders.length} of ${needed} founders have agreed to end the run at round ${rounds}: ${missing} more must run \`murmur extend --rounds ${rounds}\``
      : `the run ${isOver ? 'resumes and ends' : 'ends'} at round ${rounds} instead of ${before}, as soon as a block includes the change`,
    isRunning
      ? 'the running peer sends the change to the other peers'
      : 'the change is sent to the other peers when you run `murmur start`',
    ...(floor
      ? [
          `from round ${floor.fromRound} on the learning rate stays at its floor, ${formatShare(floor.share)} of its peak`,
        ]
      : []),
  ];
}

/** What `murmur join` and `murmur start` show: in a terminal a steady view, elsewhere the lines of a log. */
import type { PeerEvent } from '@murmuration/peer';
import type { Level } from '../words/event-level.ts';

export interface PeerView {
  show(event: PeerEvent): void;
  /** A line of the command itself, among the events. */
  tell(line: string, level?: Level): void;
  /** A word to be copied, such as a link: it has a line to itself, whole and without anything else. */
  give(word: string): void;
  /** Removes the lines that are redrawn, until the next event. */
  clear?(): void;
  close(): void;
}

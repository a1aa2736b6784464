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

/** Before its first run, a peer reports only connections. */
const heldMax = 1_000;

export interface HeldView extends PeerView {
  /** Leaves the terminal to a question, and then shows what has happened meanwhile. */
  hold<Answer>(ask: () => Promise<Answer>): Promise<Answer>;
}

export function withHold(view: PeerView): HeldView {
  let held: (() => void)[] | undefined;
  function inTurn(print: () => void): void {
    if (!held) print();
    else if (held.length < heldMax) held.push(print);
  }
  return {
    show(event) {
      if (!held || event.kind !== 'status') inTurn(() => view.show(event));
    },
    tell: (line, level) => inTurn(() => view.tell(line, level)),
    give: (word) => inTurn(() => view.give(word)),
    close: () => view.close(),
    hold(ask) {
      view.clear?.();
      held = [];
      return ask().finally(() => {
        for (const print of held ?? []) print();
        held = undefined;
      });
    },
  };
}

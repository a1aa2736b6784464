import type { PeerView } from './peer-view.ts';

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

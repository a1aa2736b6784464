import type { Splitter } from './splitter.ts';

/** What becomes of what was searched, by the names that `tokenizers` has for it. */
export type Behavior = 'Removed' | 'Isolated' | 'MergedWithPrevious' | 'MergedWithNext' | 'Contiguous';

/** Calls `take` with each stretch of a text, all of it, in order. */
export type Search = (
  text: string,
  from: number,
  to: number,
  take: (from: number, to: number, isFound: boolean) => void,
) => void;

/** Splits where a search finds something. */
export function splitAt(search: Search, behavior: Behavior): Splitter {
  return (text, from, to, isStart, take) => {
    const give = (start: number, end: number): void => {
      if (end > start) take(text, start, end, isStart && start === from);
    };
    switch (behavior) {
      case 'Isolated':
        return search(text, from, to, give);
      case 'Removed':
        return search(text, from, to, (start, end, isFound) => {
          if (!isFound) give(start, end);
        });
    }
    /** The stretch that may still grow, and whether its last part was found. */
    let open = from;
    let wasFound: boolean | undefined;
    search(text, from, to, (start, end, isFound) => {
      if (start === end) return;
      const grows =
        (behavior === 'Contiguous' && wasFound === isFound) ||
        (behavior === 'MergedWithPrevious' && wasFound === false && isFound) ||
        (behavior === 'MergedWithNext' && wasFound === true && !isFound);
      if (!grows) {
        give(open, start);
        open = start;
      }
      wasFound = isFound;
    });
    give(open, to);
  };
}

/** Finds what another search does not find. */
export const invert =
  (search: Search): Search =>
  (text, from, to, take) =>
    search(text, from, to, (start, end, isFound) => take(start, end, !isFound));

/** Looks for a pattern, which sees nothing outside of the piece. */
export function searchPattern(pattern: RegExp): Search {
  const here = new RegExp(pattern.source, 'uy');
  return (whole, from, to, take) => {
    const text = from === 0 && to === whole.length ? whole : whole.slice(from, to);
    for (let at = 0; at < text.length;) {
      here.lastIndex = at;
      // Most patterns take all of a text: this needs no array for each match.
      if (here.test(text) && here.lastIndex > at) {
        take(from + at, from + here.lastIndex, true);
        at = here.lastIndex;
        continue;
      }
      const { start, end } = findFilled(pattern, text, at);
      if (start > at) take(from + at, from + start, false);
      if (end > start) take(from + start, from + end, true);
      at = end;
    }
  };
}

/** The next match that is not empty, or the end. */
function findFilled(
  pattern: RegExp,
  text: string,
  from: number,
): { readonly start: number; readonly end: number } {
  pattern.lastIndex = from;
  for (let match = pattern.exec(text); match; match = pattern.exec(text)) {
    if (match[0] !== '') return { start: match.index, end: pattern.lastIndex };
    pattern.lastIndex += (text.codePointAt(match.index) ?? 0) > 0xffff ? 2 : 1;
  }
  return { start: text.length, end: text.length };
}

/** Finds each character that is in a set. */
export function searchCharacters(isWanted: (point: number) => boolean): Search {
  return (text, from, to, take) => {
    let last = from;
    for (let at = from; at < to;) {
      const point = text.codePointAt(at) as number;
      const end = at + (point > 0xffff ? 2 : 1);
      if (isWanted(point)) {
        if (at > last) take(last, at, false);
        take(at, end, true);
        last = end;
      }
      at = end;
    }
    if (last < to) take(last, to, false);
  };
}

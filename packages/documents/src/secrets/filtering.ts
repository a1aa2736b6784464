import type { Findings } from '../content/findings.ts';
import { without } from './cuts.ts';
import { isLeftOut, type Scan } from './scanner.ts';

/** What the filters of one file share. */
export interface Filtering {
  readonly scan: Scan;
  readonly findings: Findings;
  /** Whether a changed text needs its `identity`. */
  readonly hasUnits: boolean;
}

/**
 * Filters paragraphs or turns as one text, since one may name what the next one has. `whereOf` has no place for those
 * that are only context. Absent where nothing changes.
 */
export function filterParagraphs(
  texts: readonly string[],
  whereOf: (index: number) => string | undefined,
  { scan, findings }: Filtering,
): readonly string[] | undefined {
  const bytes = Buffer.from(texts.join('\n\n'));
  const found = scan(bytes);
  if (found.length === 0) return undefined;
  let [next, end] = [0, -2];
  let open: typeof found = [];
  const filtered = texts.map((text, index) => {
    const [start, first, where] = [end + 2, next, whereOf(index)];
    end = start + Buffer.byteLength(text);
    if (where === undefined) return text;
    while ((found[next]?.at ?? end) < end) next++;
    const added = found
      .slice(first, next)
      .filter((each) => each.end > start && isLeftOut(each, where, findings));
    open = [...open.filter((each) => each.end > start), ...added];
    const cuts = open.map((cut) => ({ start: Math.max(cut.start - start, 0), end: cut.end - start }));
    return cuts.length > 0 ? without(bytes.subarray(start, end), cuts).toString().trimEnd() : text;
  });
  return filtered.some((text, index) => text !== texts[index]) ? filtered : undefined;
}

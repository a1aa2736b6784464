import type { Texts } from '../formats/texts.ts';
import { without } from './cuts.ts';
import { heldBytesMax, overlapBytes } from './defaults.ts';
import type { Range } from './detector.ts';
import { letterStart } from './excerpt.ts';
import type { Filtering } from './filtering.ts';
import { markupIn } from './markdown.ts';
import { type Found, isLeftOut } from './scanner.ts';

const lineFeed = 10;

function linesIn(bytes: Buffer): number {
  let lines = 0;
  for (let at = bytes.indexOf(lineFeed); at >= 0; at = bytes.indexOf(lineFeed, at + 1)) lines++;
  return lines;
}

/** Up to where later text changes nothing: before a paragraph, line or word, and within none of the ranges. */
function settledIn(bytes: Buffer, whole: readonly Range[]): number {
  function borderBefore(at: number): number {
    const from = Math.max(0, at - overlapBytes);
    const near = bytes.subarray(from, at);
    const sign = ['\n\n', '\n', ' '].find((each) => near.includes(each));
    return sign ? from + near.lastIndexOf(sign) + sign.length : letterStart(bytes, at);
  }
  let end = borderBefore(bytes.length - overlapBytes);
  for (const range of whole.toSorted((left, right) => right.end - left.end))
    if (range.start < end && end < range.end) end = borderBefore(range.start);
  return end;
}

/** Filters a text that comes in chunks. The end of each is held back, and searched again with the next. */
export class StreamFilter {
  readonly #filtering: Filtering;
  readonly #isMarkdown: boolean;
  #held: Buffer[] = [];
  #missingBytes = 4 * overlapBytes;
  #line = 1;

  constructor(filtering: Filtering, isMarkdown: boolean) {
    this.#filtering = filtering;
    this.#isMarkdown = isMarkdown;
  }

  *take({ bytes, isContinued = false, identity }: Texts): Generator<Texts> {
    if (identity !== undefined) yield* this.flush();
    this.#held.push(bytes);
    this.#missingBytes -= bytes.length;
    if (identity !== undefined) yield { ...this.#filter(true), isContinued, identity };
    else if (!isContinued || this.#missingBytes <= 0) yield { ...this.#filter(!isContinued), isContinued };
  }

  *flush(): Generator<Texts> {
    if (this.#held.length > 0) yield { ...this.#filter(true), isContinued: true };
  }

  #search(bytes: Buffer): { readonly found: readonly Found[]; readonly whole: readonly Range[] } {
    const { scan } = this.#filtering;
    if (!this.#isMarkdown) return { found: scan(bytes), whole: [] };
    const { hidden, whole } = markupIn(bytes, this.#line === 1);
    const shown = hidden.length > 0 ? Buffer.from(bytes) : bytes;
    for (const { start, end } of hidden) shown.fill(' ', start, end);
    const safe = hidden.map((each) =>
      each.kept && scan(Buffer.from(each.kept)).length > 0 ? { ...each, kept: '' } : each,
    );
    return { found: [...safe, ...scan(shown)].sort((left, right) => left.at - right.at), whole };
  }

  #filter(isLast: boolean): Texts {
    const { findings, hasUnits } = this.#filtering;
    const all = Buffer.concat(this.#held);
    const { found, whole } = this.#search(all);
    const ranges = [...whole, ...found.map(({ from, end }) => ({ start: from, end }))];
    const end = isLast || all.length > heldBytesMax ? all.length : settledIn(all, ranges);
    this.#held = end < all.length ? [all.subarray(end)] : [];
    this.#missingBytes = Math.max(4 * overlapBytes, all.length - end);
    let counted = 0;
    const lineAt = (at: number): string => {
      this.#line += linesIn(all.subarray(counted, at));
      counted = at;
      return `line ${this.#line}`;
    };
    const cuts = found.filter((each) => each.at < end && isLeftOut(each, lineAt(each.at), findings));
    lineAt(end);
    const bytes = all.subarray(0, end);
    return {
      bytes: without(bytes, cuts),
      ...(hasUnits && cuts.length > 0 && { identity: bytes.toString() }),
    };
  }
}

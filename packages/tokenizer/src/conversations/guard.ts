import type { MayBeSpecial } from '../added-tokens.ts';

/** Unicode keeps these for programs, so no text needs them. This one stands inside of what looks like a special token. */
const guard = '\ufdd0';
/** Where a template has `{% generation %}` and `{% endgeneration %}`. */
export const generationStart = '\ufdd1';
export const generationEnd = '\ufdd2';
/** Shows where a template writes a text. */
export const probeMark = '\ufdd3';
const reserved = /[\ufdd0-\ufdd3]/g;

/** Marks what looks like a special token in all texts of a value, its keys included. */
export function guardSpecial<Value>(value: Value, special: readonly string[]): Value {
  if (typeof value === 'string') return guardText(value, special) as Value;
  if (Array.isArray(value)) return value.map((each) => guardSpecial(each, special)) as Value;
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(guardSpecial(Object.entries(value), special)) as Value;
}

function guardText(text: string, special: readonly string[]): string {
  let guarded = text.toWellFormed().replace(reserved, '\ufffd');
  for (const token of special)
    if (guarded.includes(token)) guarded = guarded.replaceAll(token, () => token[0] + guard + token.slice(1));
  return guarded;
}

/** The text without marks, where places in it then are, and what in it may be a special token. */
export function readGuarded(
  guarded: string,
  places: readonly number[],
): { readonly text: string; readonly places: readonly number[]; readonly mayBeSpecial: MayBeSpecial } {
  const pieces = guarded.split(guard);
  const guards = new Set<number>();
  /** Where each guard stands in the guarded text. */
  const marks: number[] = [];
  let end = 0;
  for (const piece of pieces.slice(0, -1)) {
    end += piece.length;
    marks.push(end + marks.length);
    guards.add(end);
  }
  return {
    text: pieces.join(''),
    places: places.map((place) => place - marks.filter((mark) => mark < place).length),
    mayBeSpecial(from, to) {
      for (let at = from + 1; at <= to; at++) if (guards.has(at)) return false;
      return true;
    },
  };
}

/** Character and word error rates: the edits that correct a transcript, as a share of the reference's length. */
import { plainText } from '@murmuration/datasets';

/** Levenshtein's. */
function distance(one: readonly string[], other: readonly string[]): number {
  let row = Array.from({ length: other.length + 1 }, (_, at) => at);
  for (const [line, unit] of one.entries()) {
    const next = [line + 1];
    for (const [at, each] of other.entries())
      next.push(
        Math.min(
          (row[at] as number) + Number(unit !== each),
          (row[at + 1] as number) + 1,
          (next[at] as number) + 1,
        ),
      );
    row = next;
  }
  return row.at(-1) as number;
}

/** Over all pairs together. Insertions could raise a rate above 1, so it is capped there. */
export function errorRates(pairs: readonly (readonly [reference: string, transcript: string])[]): {
  readonly cer: number;
  readonly wer: number;
} {
  function rateOf(unitsOf: (text: string) => readonly string[]): number {
    const units = pairs.map((pair) => pair.map((text) => unitsOf(plainText(text))) as [string[], string[]]);
    const edits = units.reduce((sum, [reference, transcript]) => sum + distance(reference, transcript), 0);
    return Math.min(
      1,
      edits /
        Math.max(
          1,
          units.reduce((sum, [{ length }]) => sum + length, 0),
        ),
    );
  }
  return { cer: rateOf((text) => [...text]), wer: rateOf((text) => text.split(' ').filter(Boolean)) };
}

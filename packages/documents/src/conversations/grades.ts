/** Ratings on a scale. A 1 is a thumb up in one file and one star of five in another: only the other records show which. */
import { type Fields, snakeCase } from './fields.ts';

const gradeNames = new Set(['rating', 'stars', 'star_rating', 'score', 'quality']);
/** Higher numbers are usually counts of votes. */
const scales = [5, 10];
/** Up to two stars of five. */
const badShareMax = 0.4;

const numberOf = (value: unknown): number =>
  ['string', 'number', 'bigint'].includes(typeof value)
    ? Number.parseFloat(String(value).replace(',', '.'))
    : Number.NaN;

/** Whether a record is at the low end of a scale that these records use. */
export function lowGradeAmong(records: readonly Fields[]): (record: Fields) => boolean {
  const names = [...new Set(records.flatMap(Object.keys))].filter((name) => gradeNames.has(snakeCase(name)));
  const limits = names.flatMap((name) => {
    const highest = Math.max(...records.map((record) => numberOf(record[name]) || 0));
    const scale = highest > 1 ? scales.find((top) => highest <= top) : undefined;
    return scale ? [{ name, limit: badShareMax * scale }] : [];
  });
  return (record) => limits.some(({ name, limit }) => numberOf(record[name]) <= limit);
}

import type { Checkpoint, Origin } from './checkpoint.ts';

/** No text of a model's own files is longer that says what it is. */
const textLengthMax = 200;
const languagesMax = 200;

const isShort = (value: unknown): boolean =>
  typeof value === 'string' ? value.length <= textLengthMax : Array.isArray(value) && value.every(isShort);

/** What is known of a model's origin; nothing where that is nothing. */
export function originOf(
  values: {
    readonly [Key in keyof Origin]: Origin[Key] | undefined;
  },
): Pick<Checkpoint, 'origin'> {
  const known = Object.entries({ ...values, languages: values.languages?.slice(0, languagesMax) }).filter(
    ([, value]) => value !== undefined && value.length > 0 && isShort(value),
  );
  return known.length > 0 ? { origin: Object.fromEntries(known) } : {};
}

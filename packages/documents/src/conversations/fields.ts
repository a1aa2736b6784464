/** Fields of records and messages, by names that do not depend on how a data set spells them. */

import { knownNamesMax } from '../defaults.ts';
import { parseJson } from '../parse-json.ts';

export type Fields = Readonly<Record<string, unknown>>;

export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** For lists of names. */
export const wordsOf = (text: string): readonly string[] => text.split(' ');

const known = new Map<string, string>();

/** `isCorrect`, `Is Correct` and `is-correct` become `is_correct`. */
export function snakeCase(name: string): string {
  let snake = known.get(name);
  if (snake === undefined) {
    snake = name
      .normalize('NFKC')
      .trim()
      .replace(/(?<=[a-z\d])(?=[A-Z])|[\s-]+/g, '_')
      .toLowerCase();
    if (known.size < knownNamesMax) known.set(name, snake);
  }
  return snake;
}

/** Tables have empty cells, and Parquet has nulls, where JSON has no field. */
export const isGiven = (value: unknown): boolean =>
  value !== undefined && value !== null && (typeof value !== 'string' || /\S/.test(value));

/** The fields that have a value, by their names in snake case. */
export function givenIn(fields: Fields): ReadonlyMap<string, unknown> {
  const given = new Map<string, unknown>();
  for (const [name, value] of Object.entries(fields)) if (isGiven(value)) given.set(snakeCase(name), value);
  return given;
}

/** Tables, and some fields of JSON, contain lists and objects as strings of JSON. Any other value is returned as it is. */
export function unquoted(value: unknown): unknown {
  if (typeof value !== 'string' || !/^\s*[[{]/.test(value)) return value;
  try {
    return parseJson(value);
  } catch {
    return value;
  }
}

/** With numbers for the 64-bit integers of Parquet, which JSON and templates cannot write. */
export const asJson = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (_, each: unknown) => (typeof each === 'bigint' ? Number(each) : each)));

/** Thrown for a record that may contain a bad answer, where nothing shows which one. The message completes "record 3 has". */
export class UnknownShape extends Error {}

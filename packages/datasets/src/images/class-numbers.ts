/**
 * Class indices in a run without class names. All peers of a run must say the same, though some of them have no picture of some class; so
 * a number is never made up from what one peer happens to have.
 */
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { foldName } from '@murmuration/base';
import { classNamesBytesMax } from '../defaults.ts';
import { ImagesError } from '../errors.ts';
import type { ClassOrder, PictureClass } from './pictures.ts';
import { readText } from './read-text.ts';

const classNamesFile = 'classes.txt';

/** Spreadsheets and pandas write whole numbers as `3.0`, too. */
export const wholeNumber = /^\d+(\.0*)?$/;

/** The names in the first of some folders that has `classes.txt`, one a line. */
export function readClassNames(folders: readonly string[]): readonly string[] | undefined {
  const path = folders.map((folder) => join(folder, classNamesFile)).find((file) => existsSync(file));
  return path === undefined
    ? undefined
    : readText(path, classNamesBytesMax)
        .trimEnd()
        .split('\n')
        .map((name) => name.trim());
}

/** A number, or why there is none. */
export type ClassNumber = number | string;

const some = (names: readonly string[]): string =>
  `${names.slice(0, 5).join(', ')}${names.length > 5 ? ', …' : ''}`;

/** A function from names to numbers. Throws `ImagesError` `unknown-classes`. */
export function createNumbering(
  labels: readonly string[],
  {
    folder,
    count,
    names,
    isPrivate = false,
  }: {
    readonly folder: string;
    /** So many classes has the model; absent where it does not say that. */
    readonly count: number | undefined;
    readonly names: readonly string[] | undefined;
    /** Then one picture must not renumber the others, as one name among numbers would. */
    readonly isPrivate?: boolean;
  },
): (label: string) => ClassNumber {
  const found = [...new Set(labels.filter((label) => label !== ''))].sort();
  const unknown = (problem: string): ImagesError =>
    new ImagesError(`${folder}: ${problem}`, {
      code: 'unknown-classes',
      folder,
      classes: found.length,
      count,
    });
  const numbersOf = (ordered: readonly string[], where: string): ((label: string) => ClassNumber) => {
    const numbers = new Map(ordered.map((name, number) => [name, number]));
    return (label) => numbers.get(label) ?? `class ${label} is not in ${where}`;
  };
  if (names) {
    if (count !== undefined && names.length !== count)
      throw unknown(
        `${classNamesFile} lists ${names.length} classes, but the model has ${count}. List one name for each class.`,
      );
    return numbersOf(names, classNamesFile);
  }
  if (found.every((label) => wholeNumber.test(label)))
    return (label) => {
      const number = Number(label);
      return count === undefined || number < count
        ? number
        : `class ${label} is outside the range 0 to ${count - 1}; if classes start at 1, list them in ` +
            `${classNamesFile}, one per line`;
    };
  if (isPrivate && found.some((label) => wholeNumber.test(label)))
    throw unknown(
      'cannot number the classes for differential privacy: some are numbers and some are names ' +
        `(${some(found)}). ` +
        `Add a file ${classNamesFile} to the folder, with one class per line, class 0 first.`,
    );
  if (found.length === count) return numbersOf(found, folder);
  throw unknown(
    `the model has ${count ?? 'an unknown number of'} classes, but the images have ${found.length}: ` +
      `${some(found)}. All peers must number the classes alike. Add the same file ${classNamesFile} to the ` +
      'folder on every peer, with one class name per line, class 0 first, such ' +
      `as\n${found.slice(0, 3).join('\n')}`,
  );
}

/** The classes that some labels name, in the order of their numbers. */
export function countClasses(
  labels: readonly string[],
  numbers: readonly ClassNumber[],
): readonly PictureClass[] {
  const counts = new Map<string, PictureClass>();
  for (const [index, name] of labels.entries()) {
    const number = numbers[index];
    if (typeof number === 'number')
      counts.set(name, { name, number, count: (counts.get(name)?.count ?? 0) + 1 });
  }
  return [...counts.values()].sort((left, right) => left.number - right.number);
}

/** Absent where the labels are the indices. `listed`: the lines of `classes.txt`. */
export function classOrderOf(
  classes: readonly PictureClass[],
  listed: readonly string[] | undefined,
): ClassOrder | undefined {
  const names = listed ?? classes.map(({ name }) => name);
  if (!listed && names.every((name) => wholeNumber.test(name))) return undefined;
  return { hash: hash('sha256', JSON.stringify(names.map(foldName))), isSorted: !listed };
}

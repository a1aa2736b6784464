/** Labels in a run that names its classes. A label's class depends on no other label, as differential privacy needs. */
import { classIndexer } from '@murmuration/base';
import { wholeNumber } from './class-numbers.ts';
import type { NamedClasses } from './pictures.ts';

interface LabelSource {
  /** The lines of its `classes.txt`. */
  readonly listed: readonly string[] | undefined;
  /** Whether the format stores only integers, as IDX and NumPy files do. */
  readonly isNumeric: boolean;
}

/** A label's name in the site's own terms, and the index of its class unless the run lacks it. */
export interface MatchedLabel {
  readonly name: string;
  readonly index: number | undefined;
}

const isNumber = (label: string): boolean => wholeNumber.test(label.trim());

/**
 * Matches labels by name. An integer is a line of `classes.txt`, or else, in a numeric format, an index of the run's
 * classes; but where such a list contains a number, integers are names.
 */
export function createLabelMatcher(
  { names, map = {} }: NamedClasses,
  { listed, isNumeric }: LabelSource,
): (label: string) => MatchedLabel {
  const indexOf = classIndexer(names, map);
  const spellings = new Map(
    [...names, ...Object.keys(map)].filter(isNumber).map((name) => [Number(name), name]),
  );
  const lines = listed?.some(isNumber) ? undefined : listed;
  const areIndices = isNumeric && !listed && !names.some(isNumber);
  return (label) => {
    if (!isNumber(label)) return { name: label, index: indexOf(label) };
    const number = Number(label);
    const line = lines?.[number];
    if (line) return { name: line, index: indexOf(line) };
    const position = areIndices && number < names.length ? number : undefined;
    return { name: label, index: indexOf(label) ?? indexOf(spellings.get(number) ?? label) ?? position };
  };
}

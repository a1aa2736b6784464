/** Several labels for an image, listed in its row of a table or in its folder's name. */
import { unknownClassesInWords } from '@murmuration/base';
import { emptyLabelsInWords, isMissing, labelsIn } from '@murmuration/documents';
import { ImagesError } from '../errors.ts';
import type { ClassNumber } from './class-numbers.ts';
import type { Collection } from './collection.ts';
import type { MatchedLabel } from './named-classes.ts';
import type { PictureClass } from './pictures.ts';

export interface LabelSets {
  /** The class indices of each different cell. */
  readonly sets: readonly (readonly number[])[];
  /** For each image, the position of its set, or why it has none. */
  readonly classes: readonly ClassNumber[];
  readonly counted: readonly PictureClass[];
  readonly warnings: readonly string[];
}

/** An empty cell of a table has no label. Throws `ImagesError` `unknown-classes` for labels that the run lacks. */
export function labelSetsOf(
  { labels, table, withoutLabel }: Collection,
  path: string,
  names: readonly string[],
  match: (label: string) => MatchedLabel,
): LabelSets {
  const isLabel = (name: string): boolean => match(name).index !== undefined;
  const cells = [...new Set(labels)].filter((cell) =>
    cell === '' ? table : isLabel(cell) || !isMissing(cell),
  );
  const lists = cells.map((cell) => labelsIn(cell, isLabel));
  const unknown = [...new Set(lists.flat())].filter((name) => !isLabel(name));
  if (unknown.length > 0)
    throw new ImagesError(unknownClassesInWords(path, unknown, names), {
      code: 'unknown-classes',
      folder: path,
    });
  const sets = lists.map((list) => [...new Set(list.map((name) => match(name).index as number))]);
  const positions = new Map(cells.map((cell, at) => [cell, at]));
  const classes = labels.map((cell) => positions.get(cell) ?? withoutLabel);
  const counted = names.map((name, number) => ({ name, number, count: 0 }));
  for (const at of classes)
    for (const index of sets[at as number] ?? []) (counted[index] as { count: number }).count++;
  const empty = table ? labels.filter((cell) => cell === '').length : 0;
  return {
    sets,
    classes,
    counted,
    warnings: empty > 0 ? [emptyLabelsInWords(empty, labels.length, 'label', 'none')] : [],
  };
}

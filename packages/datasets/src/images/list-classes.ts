/** The classes of a founder's images, read without a model. */
import { statSync } from 'node:fs';
import { type ClassMap, foldName } from '@murmuration/base';
import { labelSplitterOf } from '../documents/formats/label-lists.ts';
import { isMissing } from '../documents/formats/table-cell.ts';
import { readClassNames, wholeNumber } from './class-numbers.ts';
import { classifyByName, collectionAt, foldersOf, hasMostlyPictures, tableName } from './open-pictures.ts';
import { idxPictures } from './read-idx.ts';

export interface ImageClassesInit {
  readonly map?: ClassMap | undefined;
  /** The column of the privacy unit, which is not the label. */
  readonly unitField?: string | undefined;
  /** Whether a folder counts in which most files are not images. */
  readonly isSure: boolean;
  /** Whether an image may have several classes, if the labels list them. */
  readonly readsLists?: boolean;
}

export interface ImageClasses {
  readonly images: number;
  /** The lines of `classes.txt`, or else the sorted labels; mapped, and each once. */
  readonly names: readonly string[];
  /** Present with `readsLists`, if the labels list several classes. */
  readonly isMultiLabel?: true;
  /** Throws `ImagesError` `unknown-classes` where a peer of a run with these classes would. */
  check(classes: readonly string[], isMultiLabel?: boolean): void;
}

function sorted(labels: readonly string[]): readonly string[] {
  const distinct = [...new Set(labels)].filter(Boolean);
  if (!distinct.every((label) => wholeNumber.test(label))) return distinct.sort();
  return [...new Set(distinct.map(Number))].sort((left, right) => left - right).map(String);
}

export function mayHoldImages(path: string, isSure: boolean): boolean {
  const entry = statSync(path, { throwIfNoEntry: false });
  if (entry?.isDirectory()) return isSure || hasMostlyPictures(path);
  return idxPictures.test(path) || (isSure && (tableName.test(path) || /\.(jsonl?|ndjson)$/i.test(path)));
}

/** Returns `undefined` for a path without images. Throws as `openPictures`. */
export function listImageClasses(
  path: string,
  { map = {}, unitField, isSure, readsLists }: ImageClassesInit,
): ImageClasses | undefined {
  const collection = mayHoldImages(path, isSure) ? collectionAt(path, unitField) : undefined;
  if (!collection) return undefined;
  const renamed = new Map(Object.entries(map).map(([label, name]) => [foldName(label), name]));
  const mapped = (labels: readonly string[]): readonly string[] =>
    [...new Set(labels)].map((label) => (renamed.get(foldName(label)) ?? label).trim());
  const listed = readClassNames(foldersOf(path));
  const cells = mapped(collection.labels);
  const known = cells.filter((cell) => !isMissing(cell));
  const split = readsLists ? labelSplitterOf(known) : undefined;
  const names = listed ? mapped(listed) : sorted(split ? mapped(known.flatMap(split)) : cells);
  return {
    images: collection.labels.length,
    names: [...Map.groupBy(names, foldName).values()].map(([first]) => first as string),
    ...(split && { isMultiLabel: true }),
    check: (classes, isMultiLabel = false) =>
      void classifyByName(collection, path, { names: classes, map, isMultiLabel }),
  };
}

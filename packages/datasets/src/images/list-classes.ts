/** The classes of a founder's images, read without a model. */
import { statSync } from 'node:fs';
import { type ClassMap, foldName, isNeutralClass } from '@murmuration/base';
import { isMissing, labelSplitterOf } from '@murmuration/documents';
import { publishedPatientsMin } from '../defaults.ts';
import { readClassNames, wholeNumber } from './class-numbers.ts';
import { isComputedTomography } from './dicom/dicom-file.ts';
import { classifyByName, collectionAt, foldersOf, hasMostlyPictures, tableName } from './open-pictures.ts';
import { patientsOf } from './picture-patients.ts';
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
  /** The names that only the labels give, and fewer than five patients or images have. Numbers reveal nothing. */
  rareNames(): readonly string[];
  /** Whether the first image is a CT scan. */
  readonly isCt: boolean;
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
  const first = collection.labels.length > 0 && collection.pictureAt(0);
  return {
    images: collection.labels.length,
    names: [...Map.groupBy(names, foldName).values()].map(([first]) => first as string),
    ...(split && { isMultiLabel: true }),
    rareNames() {
      if (listed || names.every((name) => wholeNumber.test(name))) return [];
      const { marks } = patientsOf(collection).patients ?? {};
      const patients = new Map(names.map((name) => [foldName(name), new Set<bigint | number>()]));
      for (const [at, label] of collection.labels.entries())
        for (const name of mapped(split ? mapped([label]).flatMap(split) : [label]))
          if (!isNeutralClass(name)) patients.get(foldName(name))?.add(marks?.[at] ?? at);
      return names.filter((name) => (patients.get(foldName(name))?.size || Infinity) < publishedPatientsMin);
    },
    isCt: typeof first === 'string' && isComputedTomography(first),
    check: (classes, isMultiLabel = false) =>
      void classifyByName(collection, path, { names: classes, map, isMultiLabel }),
  };
}

import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { foldName, type PixelRange, unknownClassesInWords } from '@murmuration/base';
import { isPatientName, labelsIn, listInWords } from '@murmuration/documents';
import { defaultUnit } from '@murmuration/privacy';
import { readErrorOf, throwIfHeld } from '@murmuration/system';
import { checkUnitIsPatient, type UnitField } from '../batches/unit-samples.ts';
import {
  aheadBytesMax,
  checkedAtOnce,
  checkedPicturesMax,
  inspectedPixels,
  keptBytesMax,
} from '../defaults.ts';
import { ImagesError } from '../errors.ts';
import {
  type ClassNumber,
  classOrderOf,
  countClasses,
  createNumbering,
  readClassNames,
} from './class-numbers.ts';
import type { Collection } from './collection.ts';
import { checkPicture, decodeInRange, type Frame } from './decode.ts';
import { findPictures, isFolder } from './find-pictures.ts';
import { type LabelSets, labelSetsOf } from './label-sets.ts';
import { createLabelMatcher } from './named-classes.ts';
import { flawWarnings, type Inspection, isConstant } from './picture-flaws.ts';
import { dicomPatientsOf, patientsOf } from './picture-patients.ts';
import type {
  ClassOrder,
  NamedClasses,
  PictureClass,
  PictureProblem,
  Pictures,
  PicturesInit,
} from './pictures.ts';
import { readFolders, trainingPartOf } from './read-folders.ts';
import { idxPictures, readIdxPair } from './read-idx.ts';
import { readTable } from './read-table.ts';
import { readTrace } from './read-trace.ts';
import { ReadyPictures } from './ready-pictures.ts';

export const tableName = /\.(csv|tsv|tab)$/i;

/** The one of several that is to train on. Throws `ImagesError` `no-labels` where that cannot be told. */
function chosenOf<Found extends { readonly path: string }>(found: readonly Found[]): Found | undefined {
  if (found.length < 2) return found[0];
  const training = found.filter(({ path }) => /(^|[^a-z])train/i.test(path));
  if (training.length === 1) return training[0];
  const paths = found.map(({ path }) => path);
  throw new ImagesError(
    `${paths.join(', ')}: only one of these files can be used. Pass that file instead of its folder.`,
    { code: 'no-labels', paths },
  );
}

/** Tables beside or above the pictures. What is wrong with one counts only where no other says the classes. */
function tablesIn(
  folders: readonly string[],
  root: string,
  paths: readonly string[],
  unitField: string | undefined,
): { readonly collection: Collection | undefined; readonly problem: unknown } {
  const tables = [...new Set(folders)].flatMap((folder) =>
    readdirSync(folder)
      .filter((name) => tableName.test(name) && !name.startsWith('.'))
      .map((name) => join(folder, name)),
  );
  const found: { readonly path: string; readonly collection: Collection }[] = [];
  let problem: unknown;
  for (const path of tables)
    try {
      const collection = readTable(path, root, paths, unitField);
      if (collection) found.push({ path, collection });
    } catch (error) {
      if (!(error instanceof ImagesError)) throw error;
      problem ??= error;
    }
  return { collection: chosenOf(found)?.collection, problem };
}

function collectionIn(
  folder: string,
  unitField: string | undefined,
  readsDicom: boolean,
): Collection | undefined {
  const idx = readdirSync(folder).filter((name) => idxPictures.test(name));
  const chosen = chosenOf(idx.map((path) => ({ path })));
  if (chosen) return readIdxPair(join(folder, chosen.path));
  const root = trainingPartOf(folder);
  const paths = findPictures(root, readsDicom);
  if (paths.length === 0) return undefined;
  const { collection, problem } = tablesIn([folder, root], root, paths, unitField);
  const labelled = collection ?? readFolders(root, paths);
  if (labelled) return labelled;
  throw (
    problem ??
    new ImagesError(
      `${folder}: the ${paths.length} images have no labels. ` +
        'Use one folder per class, or add a CSV file with the columns "file" and "label".',
      { code: 'no-labels', folder },
    )
  );
}

export function collectionAt(
  path: string,
  unitField: string | undefined,
  readsDicom = true,
): Collection | undefined {
  if (isFolder(path)) return collectionIn(path, unitField, readsDicom);
  if (!existsSync(path)) return undefined;
  return idxPictures.test(path)
    ? readIdxPair(path)
    : readTable(path, dirname(path), findPictures(dirname(path), readsDicom), unitField);
}

const problemOf = (name: string, error: unknown): string =>
  existsSync(name)
    ? `${name}: unreadable image: ${(error as Error).message.replace(`${name}: `, '')}`
    : `${name}: no such image`;

const unreadable = (problem: string, cause?: unknown): ImagesError =>
  new ImagesError(problem, { code: 'unreadable-picture' }, { cause });

/** A held file is no invalid row, but the decoder's errors do not tell them apart. It may also have been released just now. */
async function unlessHeld<Result>(path: string, decode: () => Promise<Result>): Promise<Result> {
  try {
    return await decode();
  } catch {
    throwIfHeld(await readErrorOf(path), path);
    return await decode();
  }
}

export function decoderOf(
  { pictureAt, nameOf }: Pick<Collection, 'pictureAt' | 'nameOf'>,
  frame: Frame,
  range: PixelRange | undefined,
): Pictures['read'] {
  return async (index) => {
    try {
      return await unlessHeld(nameOf(index), () => decodeInRange(pictureAt(index), frame, range));
    } catch (error) {
      throwIfHeld(error, nameOf(index));
      throw error instanceof ImagesError ? error : unreadable(problemOf(nameOf(index), error), error);
    }
  };
}

/** Reads the first bytes of some files, spread over all, and decodes some of those. */
async function checkFiles(
  { labels, pictureAt, nameOf }: Collection,
  frame: Frame,
  range: PixelRange | undefined,
): Promise<{ readonly problems: readonly PictureProblem[]; readonly warnings: readonly string[] }> {
  const problems: PictureProblem[] = [];
  const inspected: Inspection[] = [];
  const step = Math.max(1, Math.ceil(labels.length / checkedPicturesMax));
  const count = Math.ceil(labels.length / step);
  const places = Array(count).keys();
  async function checkNext(): Promise<void> {
    for (const place of places) {
      const index = place * step;
      const [picture, name] = [pictureAt(index), nameOf(index)];
      try {
        const header =
          typeof picture === 'string'
            ? await unlessHeld(picture, () => checkPicture(picture, range))
            : undefined;
        const every = Math.ceil(
          (count * Math.max(header?.pixels ?? 0, inspectedPixels.each)) / inspectedPixels.all,
        );
        // A damaged file is reported when its turn comes.
        const pixels =
          place % every === 0
            ? await decodeInRange(picture, frame, header?.isDeep ? range : undefined).catch(() => undefined)
            : undefined;
        inspected[place] = { name, header, isConstant: pixels && isConstant(pixels, frame.channels) };
      } catch (error) {
        throwIfHeld(error, name);
        if (error instanceof ImagesError) throw error;
        problems.push({ index, problem: problemOf(name, error) });
      }
    }
  }
  await Promise.all(Array.from({ length: checkedAtOnce }, checkNext));
  return {
    problems: problems.sort((left, right) => left.index - right.index),
    warnings: flawWarnings(inspected, range),
  };
}

/** Whose each picture is. Throws `ImagesError` `no-units` where no table or DICOM header has it. */
function unitsIn(collection: Collection, path: string, { field, isOptional }: UnitField): Pictures['units'] {
  const { table } = collection;
  if (table?.units || isOptional) return table?.units;
  const patients = dicomPatientsOf(collection);
  if (patients && isPatientName(field)) return patients;
  const remedy = patients ? " For the DICOM files' PatientID, pass unit=patient." : '';
  const found = table ? `the table has ${table.fields.join(', ') || 'no header'}` : 'there is no table';
  throw new ImagesError(
    `${path}: privacy units need a table of the images with the column "${field}", but ${found}.${remedy}`,
    { code: 'no-units', path, field },
  );
}

/**
 * Counts pictures without a model. With `isMostly`, absent for a folder in which half of the files or more are no pictures.
 * Throws as `openPictures`.
 */
export function listPictures(
  path: string,
  unit: UnitField,
  isMostly = false,
): Pick<Pictures, 'count' | 'units'> | undefined {
  if (isMostly && !hasMostlyPictures(path)) return undefined;
  const collection = collectionAt(path, unit.field);
  return collection && { count: collection.labels.length, units: unitsIn(collection, path, unit) };
}

export function hasMostlyPictures(folder: string): boolean {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter(
    (entry) => !entry.isDirectory() && !entry.name.startsWith('.'),
  );
  return files.some(({ name }) => idxPictures.test(name)) || 2 * findPictures(folder).length > files.length;
}

/** The folders in which `classes.txt` may be. */
export const foldersOf = (path: string): readonly string[] =>
  isFolder(path) ? [path, trainingPartOf(path)] : [dirname(path)];

/** Each image's class index or why it has none, and the images counted by label. */
interface Classified extends Partial<LabelSets> {
  readonly classes: readonly ClassNumber[];
  readonly counted: readonly PictureClass[];
  readonly classOrder?: ClassOrder | undefined;
}

/** Throws `ImagesError` `unknown-classes` for labels that the run lacks. */
export function classifyByName(collection: Collection, path: string, named: NamedClasses): Classified {
  const { labels, withoutLabel, isNumeric = false } = collection;
  const match = createLabelMatcher(named, { listed: readClassNames(foldersOf(path)), isNumeric });
  if (named.isMultiLabel) return labelSetsOf(collection, path, named.names, match);
  const matches = new Map([...new Set(labels)].filter(Boolean).map((label) => [label, match(label)]));
  const unknown = [...matches.values()].filter(({ index }) => index === undefined).map(({ name }) => name);
  const isLabel = (name: string): boolean => match(name).index !== undefined;
  const list = unknown.find((name) => labelsIn(name, isLabel).filter(isLabel).length > 1);
  if (unknown.length > 0)
    throw new ImagesError(
      list ? listInWords(path, list) : unknownClassesInWords(path, unknown, named.names),
      {
        code: 'unknown-classes',
        folder: path,
        classes: matches.size,
        count: named.names.length,
      },
    );
  const classes = labels.map((label) => matches.get(label)?.index ?? withoutLabel);
  const names = labels.map((label) => matches.get(label)?.name ?? label);
  const counted = countClasses(names, classes).map((one) => {
    const mappedTo = named.names[one.number] as string;
    return foldName(mappedTo) === foldName(one.name) ? one : { ...one, mappedTo };
  });
  return { classes, counted };
}

function classifyByPosition(
  { labels, withoutLabel }: Collection,
  path: string,
  count: number | undefined,
  isPrivate: boolean,
): Classified {
  const folders = foldersOf(path);
  const names = readClassNames(folders);
  const numberOf = createNumbering(labels, { folder: folders[0] as string, count, names, isPrivate });
  const classes = labels.map((label) => (label === '' ? withoutLabel : numberOf(label)));
  const counted = countClasses(labels, classes);
  return { classes, counted, classOrder: classOrderOf(counted, names) };
}

/** Without a pixel range, all values are bytes. */
export async function openPictures(
  { path, frame, classes: count, named, unit }: PicturesInit,
  range?: PixelRange,
): Promise<Pictures | undefined> {
  const collection = collectionAt(path, unit?.field, range !== undefined);
  if (!collection || collection.labels.length === 0) return undefined;
  const units = unit && unitsIn(collection, path, unit);
  if (unit?.field === defaultUnit && !units)
    checkUnitIsPatient(unit.field, collection.labels.length, patientsOf(collection).patients);
  // Runs without a pixel range keep their split by image.
  const { patients, warning = [] } = range && !unit ? patientsOf(collection) : {};
  const { labels, pictureAt, nameOf } = collection;
  const {
    classes,
    counted,
    classOrder,
    sets,
    warnings = [],
  } = named
    ? classifyByName(collection, path, named)
    : classifyByPosition(collection, path, count, unit !== undefined);

  const bytes = frame.height * frame.width * frame.channels;
  const ready = new ReadyPictures(decoderOf(collection, frame, range), {
    aheadMax: Math.max(1, Math.floor(aheadBytesMax / bytes)),
    keptMax: Math.floor(keptBytesMax / bytes),
  });
  let checked: ReturnType<typeof checkFiles> | undefined;

  return {
    count: labels.length,
    classes: counted,
    classOrder,
    sets,
    classOf(index) {
      const number = classes[index];
      if (typeof number === 'number') return number;
      throw unreadable(`${nameOf(index)}: ${number}`);
    },
    units,
    patients,
    traceOf: (index) => unlessHeld(nameOf(index), () => readTrace(pictureAt(index))),
    expect: (index) => ready.expect(index),
    read: (index) => ready.read(index),
    async check() {
      const withoutClass = classes.flatMap((number, index) =>
        typeof number === 'number' ? [] : [{ index, problem: `${nameOf(index)}: ${number}` }],
      );
      checked = checkFiles(collection, frame, range);
      return [...withoutClass, ...(await checked).problems];
    },
    warnings: async () => [
      ...warnings,
      ...(await (checked ?? checkFiles(collection, frame, range))).warnings,
      ...[warning].flat(),
    ],
  };
}

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { SampleSettings, SettingsOf } from '@murmuration/base';
import { classNamesOf, EngineError, isMultiLabel } from '@murmuration/base';
import type { NamedClasses } from '../../images/pictures.ts';
import type { SampleFiles, SampleReader } from '../reader.ts';
import { type UnitField, unitFieldOf } from '../unit-samples.ts';
import { arrayFileName, openArrays } from './array-files.ts';
import type { Column } from './column.ts';
import { openNamedArrays } from './named-targets.ts';
import { openPictureColumns } from './picture-samples.ts';
import { markOwners, markRows, type RowMarks } from './row-marks.ts';
import { ownersIn } from './row-owners.ts';
import { readRowData } from './row-samples.ts';

function folderOf(paths: readonly string[]): string {
  const [folder, ...more] = paths;
  if (folder === undefined)
    throw new EngineError('No data: this model needs a folder of images or arrays.', { code: 'no-data' });
  if (more.length > 0)
    throw new EngineError(
      `Cannot use ${paths.join(', ')}: images and arrays are read from a single folder. Pass only one.`,
      {
        code: 'bad-data-path',
        folders: paths,
      },
    );
  return folder;
}

const patientsOf = (columns: readonly Column[]): BigUint64Array | undefined => columns[0]?.patients?.marks;

/** What a folder holds decides: pictures are read where the model takes them and no array is named after an input. */
async function openRows(
  folder: string,
  { inputs, rules, ignored }: Pick<SampleFiles, 'inputs' | 'rules' | 'ignored'>,
  unitField: UnitField | undefined,
  named: NamedClasses | undefined,
  settings: SampleSettings,
): Promise<readonly Column[]> {
  const holdsArrays = inputs.some(({ name }) => existsSync(join(folder, arrayFileName(name))));
  const images = settings.kind === 'arrays' ? settings : {};
  return (
    (holdsArrays ? undefined : await openPictureColumns(folder, inputs, rules, unitField, named, images)) ??
    (named && !named.isMultiLabel
      ? openNamedArrays(folder, { inputs, rules, ignored, named })
      : openArrays(folder, inputs, rules))
  );
}

/**
 * Rows of the arrays in one folder, fed by input name, or its pictures. Values are checked by their rules: those to
 * train on at once, as far as `scannedBytesMax`, and all when they are read. Throws `EngineError` as `openArrays`,
 * `bad-data-path` for more than one folder, `too-little-data`, `bad-samples`.
 */
export const arrayReader = {
  read({ unit, directory, ...from }, settings: SampleSettings = { kind: 'arrays' }) {
    const names = classNamesOf(settings);
    const named = names && { names, map: from.classMap, isMultiLabel: isMultiLabel(settings) };
    const field = unit === undefined ? undefined : unitFieldOf(unit);
    async function marksOf(columns: readonly Column[], paths: readonly string[]): Promise<RowMarks> {
      const pictures = columns.find((column) => 'owners' in column);
      const owners = pictures
        ? pictures.owners
        : field && ownersIn(folderOf(paths), field, columns[0]?.rows ?? 0);
      const byContent = await markRows(
        columns,
        paths === from.paths ? join(directory, 'row-marks') : undefined,
      );
      return field && owners ? markOwners(field, owners, byContent.marks) : byContent;
    }
    return readRowData({
      ...from,
      unit,
      open: (paths) => openRows(folderOf(paths), from, field, named, settings),
      patientsOf,
      groupsOf: patientsOf,
      marksOf: unit === undefined ? undefined : marksOf,
    });
  },
} satisfies SampleReader<SettingsOf<'arrays'>>;

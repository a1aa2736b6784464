import { inArchive } from '../source/zip-archive.ts';
import { type FoundFiles, findFiles, isMember, pathOfFound } from './find-files.ts';
import { type SelectionOptions, TextSelection } from './text-selection.ts';

export interface FoundTexts extends FoundFiles {
  /** Patterns that match nothing, and rules that are not applied. */
  readonly warnings: readonly string[];
  isIncluded(path: string, isFolder: boolean): boolean;
}

/** The files that `readTexts` opens. Throws as `findFiles`. */
export function findTexts(paths: readonly string[], options: SelectionOptions): FoundTexts {
  const selection = new TextSelection(paths, options);
  const first = findFiles(paths, selection);
  const { files, bytes, left } = selection.admitFoldersWithoutProse() ? findFiles(paths, selection) : first;
  const { warnings } = selection;
  return { files, bytes, left, warnings, isIncluded: (path, isFolder) => selection.includes(path, isFolder) };
}

/** The first ZIP file among the paths of which a file would be read. */
export function firstOpenedArchive(
  paths: readonly string[],
  exclude: readonly string[] | undefined,
): string | undefined {
  return findTexts(paths.filter(inArchive), { exclude }).files.find(isMember)?.archive;
}

/** The first spreadsheet, table or translation memory that would be read. Throws as `findFiles`. */
export const firstTableAmong = (paths: readonly string[], options: SelectionOptions): string | undefined =>
  findTexts(paths, options)
    .files.map(pathOfFound)
    .find((path) => /\.(xls[xm]|[ct]sv|tab|tmx)(\.gz)?$/i.test(path));

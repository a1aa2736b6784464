import { type FoundFiles, findFiles } from './find-files.ts';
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

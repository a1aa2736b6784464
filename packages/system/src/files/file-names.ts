import { existsSync, readdirSync } from 'node:fs';

/** The names of all in a folder that is no folder itself; none where the folder is missing. */
export const fileNamesIn = (folder: string): readonly string[] =>
  existsSync(folder)
    ? readdirSync(folder, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [] : entry.name))
    : [];

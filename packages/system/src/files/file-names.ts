import { existsSync, readdirSync } from 'node:fs';
import { answerOf } from '../machine/systems/system.ts';

/** The names of all in a folder that is no folder itself; none where the folder is missing. */
export const fileNamesIn = (folder: string): readonly string[] =>
  existsSync(folder)
    ? readdirSync(folder, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [] : entry.name))
    : [];

/** The names of all in a folder; none where it cannot be listed. */
export const namesIn = (folder: string): readonly string[] => answerOf(() => readdirSync(folder)) ?? [];

import { readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { flushFolder, removeFile, whenFree } from '@murmuration/system';
import { flushFile } from './durable-file.ts';

/** Moves a file of θ into a folder, from the same disk. Its name is durable when the promise resolves. */
export async function moveState(path: string, directory: string, name: string): Promise<void> {
  await flushFile(path);
  await whenFree(() => renameSync(path, join(directory, name)));
  await flushFolder(directory);
}

/** Removes the files of a kind, but for those that stay. */
export function removeStates(directory: string, pattern: RegExp, stay: readonly string[]): void {
  for (const name of readdirSync(directory))
    if (pattern.test(name) && !stay.includes(name)) removeFile(join(directory, name));
}

/** Removes the best and the evaluated states of later rounds. */
export function removeStatesAfter(directory: string, round: number): void {
  for (const name of readdirSync(directory))
    if (Number(/^(?:best|evaluated)-(\d+)$/.exec(name)?.[1]) > round) removeFile(join(directory, name));
}

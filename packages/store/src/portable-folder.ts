import { existsSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { portableFolder, realPathOf } from '@murmuration/system';
import { StoreError } from './errors.ts';

/** Throws `StoreError` `in-program-folder` for a new data directory, backup or export inside the portable folder that `node` belongs to. */
export function checkSurvivesUpdate(directory: string, node: string = process.execPath): void {
  const [path, folder] = [resolve(directory), portableFolder(node)];
  // The store of a model's parts lies inside that of its peer.
  if (!folder || ['key', '../key'].some((key) => existsSync(join(directory, key)))) return;
  if (!(realPathOf(path) + sep).startsWith(realPathOf(folder) + sep)) return;
  throw new StoreError(
    `Cannot create ${path}: it is inside the program's folder, so an update would delete it. ` +
      'Run murmur from your home folder, or name a path elsewhere.',
    { code: 'in-program-folder', path, folder },
  );
}

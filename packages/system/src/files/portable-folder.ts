import { existsSync } from 'node:fs';
import { join } from 'node:path';

export const hasLauncher = (folder: string): boolean =>
  ['murmur', 'murmur.cmd'].some((name) => existsSync(join(folder, name)));

/** The unpacked portable archive that a Node belongs to. It has its launcher at the top, and Node and the package in `lib`. */
export function portableFolder(node: string = process.execPath): string | undefined {
  const folder = join(node, '../..');
  return existsSync(join(node, '../node_modules/murmuration-peer')) && hasLauncher(folder)
    ? folder
    : undefined;
}

/** The packages that programs may import, as `murmuration-peer/<name>`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const libraries: readonly string[] = ['run', 'peer', 'network'];

export const sourceFolderOf = (name: string): string => join(import.meta.dirname, '../packages', name, 'src');

/** The public part of a library's `index.ts`. It only re-exports, so it is both code and a declaration file. */
export function publicIndexOf(name: string): string {
  const index = readFileSync(join(sourceFolderOf(name), 'index.ts'), 'utf8');
  return index.split('// For our other packages.')[0] as string;
}

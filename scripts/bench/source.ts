/** The code on which a benchmark's figures depend. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { transformSync } from 'esbuild';
import { processorName } from '../processor.ts';
import { versionPlaces } from '../set-version.ts';
import { checkoutFiles } from '../test/test-files.ts';

export const checkout: string = fileURLToPath(new URL('../..', import.meta.url));

const product =
  /^packages\/[^/]+\/(src\/|bin\/|python\/(?!tests\/)|package\.json)|^package-lock\.json|^scripts\/bundle-code\.ts/;
/** These store or present figures, and compute none. */
const bookkeeping =
  /README\.md$|^scripts\/(test\/|bench\/((source|record)\.ts|[^/]+\/(table\.ts|results\.\w+|unfinished\.json|curves\/.*))$)/;

export const digestOf = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 16);

/** Of `files`: the product, the benchmark's folder, and what that names by relative paths, transitively. */
export function sourceFiles(
  name: string,
  files: readonly string[],
  read: (file: string) => string,
): string[] {
  const known = new Set(files.filter((file) => !bookkeeping.test(file)));
  const reached = new Set([...known].filter((file) => file.startsWith(`scripts/bench/${name}/`)));
  for (const file of reached) {
    if (!file.endsWith('.ts') || product.test(file)) continue;
    for (const [, path = ''] of read(file).matchAll(/'([\w./-]+)'/g)) {
      const named = posix.join(file, '..', path);
      if (known.has(named)) reached.add(named);
    }
  }
  return [...known].filter((file) => reached.has(file) || product.test(file));
}

/** Without comments, types and layout. */
const compiled = (text: string): string =>
  transformSync(text, { loader: 'ts', minifyWhitespace: true, legalComments: 'none' }).code;

/** A hash of what the source files compute. It omits the version number, so that a release does not outdate its own results. */
export function sourceOf(name: string, root: string = checkout): string {
  const read = (file: string): string => {
    const text = readFileSync(join(root, file), file.endsWith('.ts') ? 'utf8' : 'latin1');
    return versionPlaces[file] ? text.replaceAll(versionPlaces[file], '') : text;
  };
  const files = sourceFiles(name, checkoutFiles(root), read);
  return digestOf(files.map((file) => [file, file.endsWith('.ts') ? compiled(read(file)) : read(file)]));
}

/** The folder in `keep` for what this source, Node and processor compute from `inputs`. */
export const folderOfSource = (keep: string, name: string, inputs: unknown): string =>
  join(keep, `${name}-${digestOf([sourceOf(name), process.version, processorName(), inputs])}`);

/** The declarations of some of our packages, and of all that they mention, with relative paths between them. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { packageFolderOf } from './bundle-notices.ts';
import { publicIndexOf } from './libraries.ts';

interface TypesInit {
  readonly root: string;
  readonly into: string;
  readonly libraries: readonly string[];
}

/** In `from '…'`, `import '…'` and `import('…')`. */
const specifierPattern = /(\bfrom\s*|\bimport\s*\(?\s*)(['"])([^'"]+)\2/g;
const ownPackage = /^@murmuration\/([^/]+)(?:\/(.+))?$/;

/** Writes `<into>/<package>/…d.ts`; each package must have been compiled. */
export function writeTypes({ root, into, libraries }: TypesInit): void {
  function compiled(name: string, entry?: string): string {
    const folder = join(root, 'packages', name);
    const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    return join(folder, exports[entry ? `./${entry}` : '.'].types);
  }
  const placeOf = (file: string): string => {
    const [name = '', , ...rest] = relative(join(root, 'packages'), file).split(sep);
    return join(into, name, ...rest);
  };
  const waiting = libraries.map((name) => {
    const entry = join(dirname(compiled(name)), 'library.d.ts');
    writeFileSync(entry, publicIndexOf(name));
    return entry;
  });
  const seen = new Set(waiting);
  for (const file of waiting) {
    const text = readFileSync(file, 'utf8').replace(
      specifierPattern,
      (whole: string, before: string, quote: string, specifier: string) => {
        const [, name, entry] = ownPackage.exec(specifier) ?? [];
        if (name === undefined && !specifier.startsWith('.')) return whole;
        const target =
          name === undefined
            ? join(dirname(file), specifier.replace(/\.[jt]s$/, '.d.ts'))
            : compiled(name, entry);
        if (!seen.has(target)) {
          seen.add(target);
          waiting.push(target);
        }
        const path = relative(dirname(placeOf(file)), placeOf(target)).replaceAll(sep, '/');
        return `${before}${quote}${path.startsWith('.') ? path : `./${path}`}${quote}`.replace(
          /\.d\.ts(.)$/,
          '.js$1',
        );
      },
    );
    const place = placeOf(file);
    mkdirSync(dirname(place), { recursive: true });
    writeFileSync(place, text.replace(/^\/\/# sourceMappingURL=.*\n?/m, ''));
  }
}

/** The user's compiler brings these, or npm installs them. */
const provided = /node_modules\/(@?typescript|@types\/node|undici-types|onnxruntime-(node|common))\//;

/**
 * Copies the declarations of bundled packages to `<into>/node_modules`, where the compiler finds them and Node does not
 * look. `files` are all that the compiler reads. Returns the copied ones, as paths from `root`.
 */
export function copyForeignTypes(root: string, into: string, files: readonly string[]): string[] {
  const foreign = files
    .map((file) => relative(root, file).replaceAll(sep, '/'))
    .filter((file) => file.startsWith('node_modules/') && !provided.test(file));
  const manifests = new Set(foreign.map((file) => `${packageFolderOf(file)}/package.json`));
  for (const file of [...foreign, ...manifests]) cpSync(join(root, file), join(into, file));
  return foreign;
}

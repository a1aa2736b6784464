/**
 * The files of the checkout that a test depends on, found in its text and in that of every module that it reaches:
 * imports, and strings that name a fixture, a page or the program of a child process. A folder stands for all its files,
 * and a computed path for all that begin like it. A line comment of `@reads` and globs from the root replaces a module's
 * folders and computed paths; files that it names in full still count.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

const commentOrTypeImport = /^\s*(\/\/|\/\*\*|\*[ /]).*|^(import|export) type \{[^}]*\} from .*/gm;
/** The beginning of any string, also of one within a template. */
const stringStart = /['"`]([\w@./-]+)/g;
const besideModule = /(?:new URL\(|import\.meta\.dirname,)\s*['`]([\w./-]*)/g;

/** The beginning of the path of a built file's source. */
const sourceOf = (path: string): string =>
  path.replace('/dist/browser', '/browser').replace(/\/dist\/(.*)\.js$/, '/src/$1.ts');

/**
 * `files` are all paths of the checkout. The function returns those that one depends on, itself included. With `onlyNamed`,
 * folders, globs and computed paths do not count.
 */
export function createDependencies(
  root: string,
  files: readonly string[],
  { onlyNamed = false } = {},
): (file: string) => Set<string> {
  const known = new Set(files);
  const read = (file: string): string => readFileSync(join(root, file), 'utf8');

  function entryOf(specifier: string): string[] {
    const [, name, subpath] = /^@murmuration\/([^/]+)(.*)/.exec(specifier) ?? [];
    const manifest = ['packages', 'packages/compat']
      .map((folder) => `${folder}/${name}/package.json`)
      .find((path) => existsSync(join(root, path)));
    if (!manifest) return [];
    const entry = JSON.parse(read(manifest)).exports?.[`.${subpath}`]?.['murmuration-source'] ?? '';
    return [manifest, posix.join(manifest, '..', entry)];
  }

  function namedBy(file: string): string[] {
    const resolve = (path: string): string =>
      sourceOf(posix.join('/', posix.dirname(file), path || './').slice(1));
    if (file.endsWith('.py'))
      return files.filter((other) => other.endsWith('.py') && other.startsWith(resolve('')));
    if (!/\.(ts|m?js)$/.test(file)) return [];
    const text = read(file);
    const code = text.replace(commentOrTypeImport, '');
    const found = (pattern: RegExp): string[] => [...code.matchAll(pattern)].map(([, path = '']) => path);
    const strings = found(stringStart);
    const isProduct = file.includes('/src/');
    const named = strings.flatMap((path) =>
      path.startsWith('@') ? entryOf(path) : [resolve(path), ...(isProduct ? [] : [path])],
    );
    const globs = onlyNamed ? [] : /^\s*\/\/ @reads (.*)/m.exec(text)?.[1]?.split(' ');
    if (globs) named.push(...files.filter((other) => globs.some((glob) => posix.matchesGlob(other, glob))));
    else if (code.includes('import.meta')) {
      const starts = [...found(besideModule), ...strings.filter((path) => /\w\/|^\.\.\//.test(path))].map(
        resolve,
      );
      named.push(...files.filter((other) => starts.some((start) => other.startsWith(start))));
    }
    return named.filter((path) => known.has(path) && !(isProduct && /\/tests?\/|README/.test(path)));
  }

  const direct = new Map<string, readonly string[]>();
  return (file) => {
    const reached = new Set([file]);
    for (const each of reached) {
      if (!direct.has(each)) direct.set(each, namedBy(each));
      for (const other of direct.get(each) ?? []) reached.add(other);
    }
    return reached;
  };
}

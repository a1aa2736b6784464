import { FilePattern, fullName } from './file-pattern.ts';
import { GlobTree, outlineOf } from './glob-tree.ts';

/** As a regular expression ignores case: `Maße` is not `Masse`. */
const caseless = (name: string): string => name.replace(/[^ß]+/g, (part) => part.toUpperCase());

/** All patterns of one option. Excluded paths are looked up, since there is one for each file that an owner has unticked. */
export class PatternList {
  readonly all: readonly FilePattern[];
  readonly #byPath: ReadonlyMap<string, readonly FilePattern[]>;
  readonly #globs: GlobTree<FilePattern>;
  readonly #others: readonly FilePattern[];

  constructor(option: 'exclude' | 'include', patterns: readonly string[]) {
    this.all = patterns.map((pattern) => new FilePattern(option, pattern));
    const paths = this.all.filter(({ path }) => path);
    this.#byPath = Map.groupBy(paths, ({ path }) => caseless(`${path}/`));
    this.#globs = new GlobTree(
      paths.flatMap((each) => each.globs.map((glob) => [outlineOf(glob), each] as const)),
    );
    this.#others = this.all.filter(({ path }) => !path);
  }

  /** Each pattern that matches notes so. */
  match(path: string, isFolder: boolean, rootOf: () => string): FilePattern | undefined {
    const name = fullName(path, true);
    const key = caseless(name);
    const found: FilePattern[] = [];
    for (let end = key.indexOf('/'); end >= 0; end = key.indexOf('/', end + 1))
      found.push(...(this.#byPath.get(key.slice(0, end + 1)) ?? []));
    const globs = [...this.#others, ...this.#globs.candidatesFor(name)].filter(
      (each) => !found.includes(each),
    );
    const root = globs.length > 0 ? rootOf() : '';
    found.push(...globs.filter((each) => each.matches(path, isFolder, root)));
    for (const each of found) each.hasMatched = true;
    return found[0];
  }
}

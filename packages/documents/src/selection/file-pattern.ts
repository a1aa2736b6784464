/** One `--exclude` or `--include`. A relative pattern matches at any depth, so it outlasts a move of the data. */
import { dirname, isAbsolute, parse, resolve, sep } from 'node:path';
import ignore, { type Ignore } from 'ignore';
import { alternativesMax } from './defaults.ts';
import { hasWildcard, nameIn } from './folders.ts';

/** `*.{md,txt}` stands for `*.md` and `*.txt`. */
function* alternativesOf(pattern: string): Generator<string> {
  const [braces, list] = /\{([^{},]*,[^{}]*)\}/.exec(pattern) ?? [];
  if (!braces || !list) yield pattern;
  else for (const each of list.split(',')) yield* alternativesOf(pattern.replace(braces, () => each));
}

export const fullName = (path: string, isFolder: boolean): string => nameIn(parse(path).root, path, isFolder);

export class FilePattern {
  /** As on a command line. */
  readonly words: string;
  readonly pattern: string;
  hasMatched = false;
  /** The `fullName` that an absolute exclusion means character for character, besides its globs. */
  readonly path: string | undefined;
  readonly globs: readonly string[];
  #rules: Ignore | undefined;
  readonly #ignoreCase: boolean;
  readonly #isAbsolute: boolean;
  /** `--include 'n*'` must not include all of `notes`. */
  readonly #sparesRoot: boolean;

  constructor(option: 'exclude' | 'include', pattern: string) {
    this.pattern = pattern;
    this.words = `--${option} ${pattern}`;
    this.#isAbsolute = isAbsolute(pattern) || /^\.\.?([\\/]|$)/.test(pattern);
    this.#sparesRoot = option === 'include' && hasWildcard(pattern);
    this.#ignoreCase = option === 'exclude';
    const glob = this.#isAbsolute
      ? fullName(resolve(pattern), false)
      : pattern.replaceAll(sep, '/').normalize();
    this.path = this.#isAbsolute && option === 'exclude' ? glob : undefined;
    const literal = glob.replace(/[[\]]/g, '\\$&');
    const globs = new Set([literal, ...alternativesOf(glob).take(alternativesMax)]);
    if (this.path && !/[*?\\]|\s$/.test(glob)) globs.delete(literal);
    this.globs = [...globs];
  }

  /** A match above the given folder `root` is an accident: `tmp` does not mean all of `/tmp/notes`. */
  matches(path: string, isFolder: boolean, root: string): boolean {
    this.#rules ??= ignore({ ignoreCase: this.#ignoreCase, allowRelativePaths: true }).add(
      this.globs.map((glob) => (this.#isAbsolute ? '/' : '**/') + glob),
    );
    const above = this.#sparesRoot ? root : dirname(root);
    const isAccident = !this.#isAbsolute && this.#rules.ignores(fullName(above, true));
    const name = isAccident ? nameIn(above, path, isFolder) : fullName(path, isFolder);
    return name !== '/' && this.#rules.ignores(name);
  }
}

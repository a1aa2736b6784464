/**
 * Narrows thousands of anchored globs down to the few that may match a name. It is a trie of their outlines, in which `?` is
 * any character and `*` any text. An outline matches the beginning of every name that its glob matches, and of some more.
 */
import { outlineLengthMax } from './defaults.ts';

const token = /\\(.)|(\*+\/?)|(\[(?=.*\[:).*)|\[[!^]?\]?(?:\\.|[^\]\\])*\]/gs;

export const outlineOf = (glob: string): string =>
  glob
    .replace(token, (_, escaped, stars, namedClass) => escaped ?? (stars || namedClass ? '*' : '?'))
    .trimEnd();

type Entry<Value> = readonly [outline: string, value: Value];

export class GlobTree<Value> {
  readonly #values: Value[] = [];
  readonly #branches = new Map<string, GlobTree<Value>>();

  constructor(entries: readonly Entry<Value>[], depth = 0) {
    const isLeaf = entries.length === 1 || depth === outlineLengthMax;
    for (const [key, group] of Map.groupBy(entries, ([outline]) =>
      isLeaf ? '' : outline.charAt(depth).toUpperCase(),
    ))
      if (key) this.#branches.set(key, new GlobTree(group, depth + 1));
      else this.#values = group.map(([, value]) => value);
  }

  candidatesFor(name: string): Set<Value> {
    const found = new Set<Value>();
    const triedFrom = new Map<GlobTree<Value>, number>();
    function visit(tree: GlobTree<Value> | undefined, at: number): void {
      if (!tree || at > name.length) return;
      for (const value of tree.#values) found.add(value);
      const key = name.charAt(at).toUpperCase();
      if (key !== '?' && key !== '*') visit(tree.#branches.get(key), at + 1);
      visit(tree.#branches.get('?'), at + 1);
      const star = tree.#branches.get('*');
      if (!star) return;
      for (let next = (triedFrom.get(star) ?? name.length + 1) - 1; next >= at; next--) {
        triedFrom.set(star, next);
        visit(star, next);
      }
    }
    visit(this, 0);
    return found;
  }
}

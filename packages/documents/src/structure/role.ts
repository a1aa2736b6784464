import type { Block } from '../content/blocks.ts';

/** What an element means, in any format. One without a `kind` stands within a line. */
export interface Role {
  /** A `paragraph` has the kind of what contains it. A `note` moves to the end of its section. */
  readonly kind?: Block['kind'] | 'list' | 'term' | 'note' | 'table' | 'cell' | undefined;
  /** Of a heading, or of an item outside a list. */
  readonly level?: number | undefined;
  /** Of a numbered item, or the first of a list. */
  readonly number?: number | undefined;
  /** Why its author does not show it, as the report names it. */
  readonly hidden?: string | undefined;
  /** It is no text of the document. */
  readonly isSkipped?: boolean;
  /** In a web page's `margin` only sentences are prose. Its `main` content is no aside, whatever contains it. */
  readonly region?: 'main' | 'margin';
  readonly isLink?: boolean;
  readonly isBold?: boolean | undefined;
  /** Text that it stands for. */
  readonly sign?: string | undefined;
  readonly rewrite?: ((text: string) => string) | undefined;
  /** Of a row or cell. Of a table: its first row is likely one. */
  readonly isHeader?: boolean | undefined;
  /** Of a table without data. */
  readonly isLayout?: boolean;
  /** Of a cell: how many it spans. Of a row: how many it skips. */
  readonly columns?: number;
  readonly rows?: number;
  /** Of a cell that continues the one above it. */
  readonly isMerged?: boolean;
}

export const skipped: Role = { isSkipped: true };
export const paragraph: Role = { kind: 'paragraph' };
export const hiddenText: Role = { hidden: 'hidden text' };
export const comment: Role = { kind: 'note', hidden: 'comment' };
/** Where it is included on purpose, it must not merge with its replacement. */
export const deleted: Role = { hidden: 'deleted text', rewrite: (text) => `[deleted: ${text}]` };

/** Each key lists names, separated by spaces. */
export const rolesByName = (roles: Readonly<Record<string, Role>>): ReadonlyMap<string, Role> =>
  new Map(Object.entries(roles).flatMap(([names, role]) => names.split(' ').map((name) => [name, role])));

/** The role of a paragraph by the name of a built-in style, which is stored in English. */
export function roleOfStyle(name: string): Role | undefined {
  if (/^(toc|contents|index) ?(\d|heading)$|^table ?of ?figures$/i.test(name)) return skipped;
  if (/^title$/i.test(name)) return { kind: 'heading', level: 0 };
  if (/^heading ?\d$/i.test(name)) return { kind: 'heading', level: Number(name.at(-1)) };
  if (/^bibliography/i.test(name)) return { kind: 'aside' };
  return /preformatted|^(source ?)?code$/i.test(name) ? { kind: 'code' } : undefined;
}

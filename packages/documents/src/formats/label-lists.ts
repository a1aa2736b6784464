/** Cells that list several labels for a record. */
import { foldName, namesInWords } from '@murmuration/base';
import type { Cell } from './table-cell.ts';

/** A label may contain those that come after its list's own. */
const separators = ['|', ';', ','] as const;

/** The items of a list as JSON, Python or NumPy write it. */
function itemsOf(text: string): readonly string[] | undefined {
  if (!/^\[.*\]$/s.test(text)) return undefined;
  try {
    return (JSON.parse(text) as unknown[]).map((item) => String(item).trim());
  } catch {
    const quoted = Array.from(text.matchAll(/(['"])(.*?)\1/g), ([, , item = '']) => item.trim());
    return quoted.length > 0 ? quoted : undefined;
  }
}

const partsOf = (text: string, separator: string): readonly string[] =>
  text
    .split(separator)
    .map((part) => part.trim())
    .filter(Boolean);

/** The labels that a cell lists. A name that `isLabel` is never split, and `none` is no label unless it is one. */
export function labelsIn(cell: Cell, isLabel: (name: string) => boolean): readonly string[] {
  const text = String(cell);
  if (isLabel(text)) return [text];
  if (/^(none)?$/i.test(text)) return [];
  const separator = separators.find((each) => text.includes(each));
  const parts = itemsOf(text) ?? (separator && partsOf(text, separator));
  return parts ? parts.flatMap((part) => labelsIn(part, isLabel)) : [text];
}

/**
 * Whether labels combine freely: each label of a list begins some cell and ends some cell. The parts of a hierarchy
 * (`billing|refund`) or of a name (`fracture, left`) keep their places. Names have commas often, so most lists must show it.
 */
function combineFreely(cells: readonly (readonly string[])[], separator: string): boolean {
  const [first, last] = [0, -1].map((at) => new Set(cells.map((parts) => foldName(parts.at(at) ?? ''))));
  const lists = cells.filter(({ length }) => length > 1);
  const free = lists.filter((parts) =>
    parts.map(foldName).every((part) => first?.has(part) && last?.has(part)),
  );
  return free.length > (separator === '|' ? 0 : lists.length / 2);
}

/** If a column's different values unambiguously list labels: returns a function from a cell to its labels. */
export function labelSplitterOf(values: readonly string[]): ((cell: Cell) => readonly string[]) | undefined {
  const lists = values.map(itemsOf).filter((items) => items !== undefined);
  // As [0, 1, 0], whose places are the labels.
  if (lists.some((items) => items.length > 2 && items.every((item) => /^[01](\.0)?$/.test(item))))
    return undefined;
  const splitBy = (separator: string): readonly (readonly string[])[] =>
    // 1,5 may be a number.
    values.map((value) => (/^\d+,\d+$/.test(value) ? [value] : partsOf(value, separator)));
  const separator = separators.find((each) => combineFreely(splitBy(each), each));
  const cells = lists.some(({ length }) => length > 1) ? lists : separator && splitBy(separator);
  if (!cells) return undefined;
  const names = new Set(cells.flat().map(foldName));
  for (const name of ['', 'none']) names.delete(name);
  const isCompound = (name: string): boolean =>
    /[|;,[]/.test(name) &&
    labelsIn(name, (part) => part !== name && names.has(part)).every(
      (part) => part !== name && names.has(part),
    );
  const labels = new Set([...names].filter((name) => !isCompound(name)));
  return (cell) => labelsIn(cell, (name) => labels.has(foldName(name)));
}

/** For classes that look like combinations of labels. */
export function combinationsInWords(classes: readonly string[]): string | undefined {
  const parts = classes.flatMap((name) => itemsOf(name) ?? partsOf(name, '|')).map(foldName);
  if (new Set(parts).size === parts.length && !labelSplitterOf(classes)) return undefined;
  const example = classes.filter((name) => labelsIn(name, () => false).length > 1).slice(0, 1);
  if (example.length === 0) return undefined;
  return (
    `Labels such as ${namesInWords(example)} look like lists, but each combination counts as one class. For several labels per ` +
    "record, name a pretrained text or image model and --classes 'A|B|C'. With another model, train one run for each label."
  );
}

export const listInWords = (source: string, cell: Cell): string =>
  `Cannot use ${source}: ${namesInWords([String(cell)])} lists several labels, but the run predicts one class for each sample. ` +
  "Keep one label, or create a run of a pretrained text or image model with --classes 'A|B|C'.";

export const emptyLabelsInWords = (count: number, rows: number, column: string, none: string): string =>
  `${count} of ${rows} rows are empty in ${JSON.stringify(column)}, and count as having none of the labels. ` +
  `Write ${none} to confirm that, or NA to skip a row that is not labeled yet.`;

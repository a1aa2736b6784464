import { EngineError, namesInWords } from '@murmuration/base';
import {
  columnKeyOf,
  type FileRecord,
  isTextName,
  sampledRecords,
  textFieldsOf,
} from '@murmuration/documents';
import { isIndexName } from './column-names.ts';
import { readRows } from './read-rows.ts';

export interface TextColumnOptions {
  readonly label: string;
  /** Further columns of labels. */
  readonly otherLabels?: readonly string[] | undefined;
  /** The column that the user named: it is only checked. */
  readonly field?: string | null | undefined;
  /** The privacy unit. With it, only the header decides, since all peers see the result. */
  readonly unit?: string | undefined;
}

/**
 * The name of the column that an encoder should read: the only one beside the label, one with a name such as `text`,
 * or the one with by far the most words. Throws `EngineError` `bad-data-path`.
 */
export async function findTextColumn(
  paths: readonly string[],
  { label, otherLabels = [], field, unit }: TextColumnOptions,
): Promise<string> {
  const taken = [label, ...otherLabels, unit ?? label].map(columnKeyOf);
  const records: FileRecord[] = [];
  let candidates: readonly string[] | undefined;
  await readRows(
    paths,
    { names: field ? [label, field] : [label], needsAll: true, unit, reading: 2 },
    ({ names, indexOf }) => {
      candidates ??= names.filter((name) => !isIndexName(name) && !taken.includes(columnKeyOf(name)));
      const places = candidates.map((name) => [name, indexOf(name)] as const);
      return {
        row(cells) {
          if (records.length < sampledRecords)
            records.push(Object.fromEntries(places.map(([name, at]) => [name, cells[at]])));
        },
      };
    },
  );
  const all = field ? [field] : (candidates ?? []);
  const [found, other] =
    all.length === 1 ? all : unit === undefined ? textFieldsOf(records) : all.filter(isTextName);
  if (found !== undefined && other === undefined) return found;
  throw new EngineError(
    `Cannot find the text in ${paths.join(', ')}: ` +
      (all.length === 0
        ? 'it has no column beside the label. Add one.'
        : `it may be in any of ${namesInWords(all)}. Name the column with --field COLUMN.`),
    { code: 'bad-data-path' },
  );
}

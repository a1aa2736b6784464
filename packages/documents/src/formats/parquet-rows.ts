/**
 * Rows of some columns of a Parquet file, a few pages at a time, since a group of rows may be larger than memory. A
 * column of lists or objects is stored as several ones, its leaves, whose pages end at different rows. hyparquet gets
 * some pages of one leaf as if they were a file with that leaf only; then the values of the leaves are merged.
 */
import {
  type ColumnMetaData,
  type Compressors,
  type DecodedArray,
  parquetScan,
  type RowGroup,
  type SchemaElement,
  type SchemaTree,
} from 'hyparquet';
import { parquetBatchValues, readBytes } from '../defaults.ts';
import type { Parts } from '../source/source-file.ts';
import { type Page, pagesOf, startsRow } from './parquet-pages.ts';
import type { FileRecord } from './records.ts';

export interface ParquetFile {
  readonly parts: Parts;
  readonly schema: SchemaTree;
  readonly groups: readonly RowGroup[];
  readonly compressors: Compressors;
}

/** Pages of a leaf that hold whole rows. */
interface Chunk {
  readonly leaf: ColumnMetaData;
  readonly pages: readonly Page[];
}

/** The values of one column, one for each row. `elements` are its schema, depth first. */
async function decode(
  { compressors }: ParquetFile,
  elements: readonly SchemaElement[],
  chunks: readonly Chunk[],
  rowsMax: number,
): Promise<DecodedArray> {
  const bytes = Buffer.concat(chunks.flatMap(({ pages }) => pages.map((page) => page.bytes)));
  let offset = 0n;
  const columns = chunks.map(({ leaf: { dictionary_page_offset: _, ...leaf }, pages }) => {
    const size = BigInt(pages.reduce((sum, page) => sum + page.bytes.length, 0));
    const meta_data = { ...leaf, data_page_offset: offset, total_compressed_size: size };
    offset += size;
    return { file_offset: 0n, meta_data };
  });
  const num_rows = BigInt(rowsMax);
  const scan = await parquetScan({
    file: {
      byteLength: bytes.length,
      slice: (start, end) => new Uint8Array(bytes.subarray(start, end)).buffer,
    },
    metadata: {
      version: 2,
      schema: [{ name: 'root', num_children: 1 }, ...elements],
      num_rows,
      row_groups: [{ columns, num_rows, total_byte_size: offset }],
      metadata_length: 0,
    },
    compressors,
  });
  return scan.readColumn({ column: (elements[0] as SchemaElement).name, rowStart: 0, rowEnd: rowsMax });
}

/** The schema of a column that has this leaf only. */
function elementsTo({ element, children }: SchemaTree, path: readonly string[]): SchemaElement[] {
  const child = children.find((each) => each.element.name === path[1]);
  return child ? [{ ...element, num_children: 1 }, ...elementsTo(child, path.slice(1))] : [element];
}

/** The values of a leaf in a group of rows, one for each row, inside the lists and objects that it belongs to. */
async function* rowsOfLeaf(
  file: ParquetFile,
  column: SchemaTree,
  leaf: ColumnMetaData,
): AsyncGenerator<DecodedArray> {
  const elements = elementsTo(column, leaf.path_in_schema);
  const depth = elements.filter(({ repetition_type }) => repetition_type === 'REPEATED').length;
  let dictionary: Page | undefined;
  let batch = { pages: [] as Page[], values: 0, bytes: 0 };
  const decodeBatch = (): Promise<DecodedArray> => {
    const first = dictionary && batch.pages.some((page) => page.needsDictionary) ? [dictionary] : [];
    return decode(file, elements, [{ leaf, pages: [...first, ...batch.pages] }], batch.values);
  };
  for await (const page of pagesOf(file.parts, leaf)) {
    if (page.kind === 'dictionary') {
      dictionary = page;
      continue;
    }
    // Each batch decodes the dictionary again, so it has at least as many values.
    const isFull =
      batch.bytes >= readBytes || batch.values >= Math.max(parquetBatchValues, dictionary?.values ?? 0);
    if (isFull && startsRow(page, depth, leaf.codec, file.compressors)) {
      yield await decodeBatch();
      batch = { pages: [], values: 0, bytes: 0 };
    }
    batch.pages.push(page);
    batch.values += page.values;
    batch.bytes += page.unpackedBytes;
  }
  yield await decodeBatch();
}

const nodesOf = (node: SchemaTree): SchemaTree[] => [node, ...node.children.flatMap(nodesOf)];

/** The leaves of a map, a variant, or a list of objects in the old two-level form have no meaning one by one. */
const isIndivisible = ({ element, children }: SchemaTree): boolean =>
  element.converted_type === 'MAP' ||
  element.logical_type?.type === 'VARIANT' ||
  (element.converted_type === 'LIST' && (children[0]?.children.length ?? 0) > 1);

async function* rowsAtOnce(
  file: ParquetFile,
  column: SchemaTree,
  leaves: readonly ColumnMetaData[],
  rows: number,
): AsyncGenerator<DecodedArray> {
  const chunks: Chunk[] = [];
  for (const leaf of leaves) chunks.push({ leaf, pages: await Array.fromAsync(pagesOf(file.parts, leaf)) });
  const elements = nodesOf(column).map(({ element }) => element);
  yield await decode(file, elements, chunks, rows);
}

/** Values of equally many rows from each leaf, until one is at its end. */
async function* inStep(
  leaves: readonly AsyncIterator<DecodedArray>[],
): AsyncGenerator<readonly DecodedArray[]> {
  if (leaves.length === 0) return;
  const pages = leaves.map(() => ({ values: [] as DecodedArray, at: 0 }));
  for (;;) {
    for (const [index, page] of pages.entries())
      while (page.at === page.values.length) {
        const next = await (leaves[index] as AsyncIterator<DecodedArray>).next();
        if (next.done) return;
        page.values = next.value;
        page.at = 0;
      }
    const rows = Math.min(...pages.map(({ values, at }) => values.length - at));
    yield pages.map((page) => {
      page.at += rows;
      return page.values.slice(page.at - rows, page.at);
    });
  }
}

/** Two leaves of a row have the same lists and objects, down to the object in which their paths part. */
function merge(one: unknown, other: unknown): unknown {
  if (one === null || one === undefined || other === null || other === undefined) return one ?? other;
  if (Array.isArray(one)) return one.map((each, index) => merge(each, (other as unknown[])[index]));
  const fields = new Map(Object.entries(one));
  for (const [name, value] of Object.entries(other))
    fields.set(name, fields.has(name) ? merge(fields.get(name), value) : value);
  return Object.fromEntries(fields);
}

function partsOfColumn(
  file: ParquetFile,
  group: RowGroup,
  column: SchemaTree,
): AsyncIterator<DecodedArray>[] {
  const leaves = group.columns.flatMap(({ meta_data }) =>
    meta_data?.path_in_schema[0] === column.element.name ? [meta_data] : [],
  );
  return nodesOf(column).some(isIndivisible)
    ? [rowsAtOnce(file, column, leaves, Number(group.num_rows))]
    : leaves.map((leaf) => rowsOfLeaf(file, column, leaf));
}

/** Records with these columns only. Throws `LeftOut` for pages that are too large. */
export async function* recordsOf(
  file: ParquetFile,
  columns: readonly SchemaTree[],
): AsyncGenerator<readonly FileRecord[]> {
  for (const group of file.groups) {
    const parts = columns.map((column) => partsOfColumn(file, group, column));
    let rows = 0;
    for await (const values of inStep(parts.flat())) {
      const waiting = [...values];
      const found = parts.map(({ length }) => waiting.splice(0, length));
      rows += values[0]?.length ?? 0;
      yield Array.from(values[0] ?? [], (_, row) =>
        Object.fromEntries(
          columns.map(({ element }, index) => [
            element.name,
            found[index]?.reduce<unknown>((merged, leaf) => merge(merged, leaf[row]), undefined),
          ]),
        ),
      );
    }
    if (rows < Number(group.num_rows))
      throw new Error(`expected ${group.num_rows} rows in a group, found ${rows}`);
  }
}

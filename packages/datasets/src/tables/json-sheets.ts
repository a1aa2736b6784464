import {
  beginsWithRecord,
  type Cells,
  elementsIn,
  JsonColumns,
  LeftOut,
  linesIn,
  recordIn,
  type SheetFormat,
  sampledRecords,
  type TextContent,
} from '@murmuration/documents';

/** Stands for a line or an element that is no object. */
export const noRecord: Cells = [];

const sourcesIn = ({ beginning, chunks }: TextContent): AsyncGenerator<readonly string[]> =>
  /^\s*\[\s*\{/.test(beginning) ? elementsIn(chunks()) : linesIn(chunks());

/** JSON Lines, or an array of objects. A record may omit fields, so a first pass collects them. */
export const jsonSheets: SheetFormat = async ({ text, extension }, { isSampled }) => {
  if (!text) return undefined;
  const isNamed = /^\.(jsonl?|ndjson)$/.test(extension) && /^[ \t]*[[{]/m.test(text.beginning);
  if (!isNamed && !beginsWithRecord(text.beginning)) return undefined;
  const columns = new JsonColumns();
  function rowOf(source: string): Cells {
    const record = recordIn(source);
    return record ? columns.rowOf(record) : noRecord;
  }
  let count = 0;
  for await (const sources of sourcesIn(text)) {
    for (const source of sources) columns.note(recordIn(source) ?? {});
    count += sources.length;
    if (isSampled && count >= sampledRecords) break;
  }
  if (columns.names.length === 0)
    throw new LeftOut('its JSON has no records. Save one object on each line, or an array of objects');
  return [
    {
      mark: '.',
      firstRow: 0,
      names: 'keys',
      async *rows() {
        yield [[...columns.names]];
        for await (const sources of sourcesIn(text))
          for (let at = 0; at < sources.length; at += sampledRecords)
            yield sources.slice(at, at + sampledRecords).map(rowOf);
      },
    },
  ];
};

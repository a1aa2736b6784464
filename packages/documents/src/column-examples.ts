/** The text columns of a table, for an owner who chooses among them. */
import { cellRepeatsMax, exampleCharacters, offeredColumnsMax } from './defaults.ts';
import { type FileRecord, flattened } from './formats/records.ts';
import { isPasswordColumn } from './secrets/listed.ts';
import { isCredentialList } from './secrets/private-files.ts';
import { loadScan } from './secrets/scanner.ts';
import type { ColumnExample } from './text-taker.ts';

/** Categories come last. An example is the first cell without credentials and personal data, or else empty. `file` is the file's name. */
export async function columnExamples(
  sample: readonly FileRecord[],
  file: string,
): Promise<readonly ColumnExample[]> {
  const scan = await loadScan();
  const isHarmless = (text: string): boolean => scan(Buffer.from(text)).length === 0;
  const cells = sample
    .flatMap((record) => Object.entries(flattened(record)))
    .flatMap(([name, text]) => (typeof text === 'string' && /\p{L}/u.test(text) ? { name, text } : []));
  if (isCredentialList(file, () => cells.map(({ text }) => text).join('\n'))) return [];
  const repeats = (column: typeof cells): number =>
    Number(cellRepeatsMax.unnamed * new Set(column.map(({ text }) => text)).size <= column.length);
  return [...Map.groupBy(cells, ({ name }) => name)]
    .sort(([, one], [, other]) => repeats(one) - repeats(other))
    .filter(([name]) => !isPasswordColumn(name))
    .slice(0, offeredColumnsMax)
    .filter(([name]) => isHarmless(name))
    .map(([name, column]) => {
      const { text = '' } = column.find(({ text }) => isHarmless(`${name}: ${text}`)) ?? {};
      const line = text.trim().replace(/\s+/g, ' ');
      const letters = Array.from(line.slice(0, 2 * exampleCharacters));
      return { name, example: letters.slice(0, exampleCharacters).join('') };
    });
}

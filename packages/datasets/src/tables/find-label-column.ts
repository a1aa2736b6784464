import { type Cells, columnKeyOf, isClassField, TakerFailed } from '@murmuration/documents';
import { labelColumn } from '../defaults.ts';
import { isMissing } from './cells.ts';
import { isIndexName } from './column-names.ts';
import { readRows, tableName } from './read-rows.ts';

const wordsIn = (text: string): number => text.split(/\s+/).length;

function areLabels(cells: readonly string[]): boolean {
  const values = [...new Set(cells)];
  return (
    values.length > 1 &&
    cells.length >= labelColumn.repeatsMin * values.length &&
    values.every((value) => value.length <= labelColumn.lengthMax && wordsIn(value) <= labelColumn.wordsMax)
  );
}

/**
 * The column with a few short, repeated answers in a table of texts, judged by its first rows. `undefined` for any other or
 * unreadable data. `answer` is the column that the user named.
 */
export async function findLabelColumn(
  paths: readonly string[],
  answer?: string | null,
): Promise<string | undefined> {
  if (!paths.every((path) => tableName.test(path) || /\.(jsonl|ndjson)$/i.test(path))) return undefined;
  const rows: Cells[] = [];
  let names: readonly string[] = [];
  await readRows(paths.slice(0, 1), { names: [], needsAll: true, isSampled: true }, (header) => {
    names = header.names;
    return {
      row(cells) {
        if (rows.push(cells) >= labelColumn.rowsMax) throw new TakerFailed('');
      },
    };
  }).catch(() => undefined);
  const columns = names
    .map((name, at) => ({
      name,
      cells: rows.map((row) => String(row[at] ?? '')).filter((cell) => !isMissing(cell)),
    }))
    .filter(({ name }) => !isIndexName(name));
  const texts = columns.filter(
    ({ cells }) => !areLabels(cells) && cells.some((cell) => wordsIn(cell) > labelColumn.wordsMax),
  );
  const labeled = columns.filter(({ cells }) => areLabels(cells));
  // Beside a question and its answer, a category is no answer.
  const isAnswer = (name: string): boolean =>
    answer
      ? columnKeyOf(name) === columnKeyOf(answer)
      : texts.length === 1 &&
        (labeled.length === 1 || isClassField(name) || /^(answer|output|completion|response)$/i.test(name));
  return labeled.find(({ name }) => texts.length > 0 && isAnswer(name))?.name;
}

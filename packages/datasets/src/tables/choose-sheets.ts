/** Which sheets of a workbook hold its table. */
import { namesInWords } from '@murmuration/base';
import { type Cells, countNames, type Sheet, type WantedColumns } from '@murmuration/documents';

interface Header {
  readonly names: readonly string[];
  readonly sample: readonly Cells[];
}

export interface HeadedSheet {
  readonly sheet: Sheet;
  readonly header: Header;
}

const month =
  /\b(jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|(nov|dec)(ember)?)\b/g;

/** Equal for `2023` and `2024`, or `Jan` and `Feb`. `Raw` and `Clean` may have the same patients, and `Test` is held out. */
const seriesOf = ({ sheet }: HeadedSheet): string =>
  (sheet.name ?? '').toLowerCase().replace(month, '0').replace(/\d+/g, '0').replace(/\s/g, '');

/** A codebook lists the columns of another sheet downwards. */
const describes = ({ names, sample }: Header, other: Header): boolean =>
  names.some(
    (name, at) =>
      countNames([name, ...sample.map((row) => row[at] ?? '')], other.names) >
      Math.max(1, other.names.length / 2),
  );

const namesOf = (some: readonly HeadedSheet[]): string =>
  namesInWords(some.map(({ sheet }) => sheet.name ?? ''));

/** The first sheet of data with the wanted columns, and the others of its series. None if no sheet has the columns. */
export function chooseSheets(
  path: string,
  all: readonly HeadedSheet[],
  { names, reading, unit, onWarning }: WantedColumns,
): readonly Sheet[] {
  const matching = all.filter(
    ({ header }) => header.names.length > 0 && countNames(header.names, names) === names.length,
  );
  const tables = matching.filter(({ header }) => {
    const isAside = ({ header: other }: HeadedSheet): boolean =>
      describes(header, other) ||
      (other.names.length >= 2 * header.names.length && other.sample.length > 2 * header.sample.length);
    return !reading || unit !== undefined || (header.sample.length > 0 && !matching.some(isAside));
  });
  const first = tables[0] ?? matching[0];
  if (!first) return [];
  const isAlike = ({ header }: HeadedSheet): boolean =>
    countNames(header.names, first.header.names) > first.header.names.length / 2;
  const read = matching.filter(
    (each) => each === first || (reading && seriesOf(each) === seriesOf(first) && isAlike(each)),
  );
  const unread = all.filter((each) => !read.includes(each) && isAlike(each));
  if (read.length > 1)
    onWarning?.(`${path}: the sheets ${namesOf(read)} are read as one table. Hide a sheet to leave it out.`);
  if (unread.length > 0)
    onWarning?.(
      `${path}: of the sheets with similar columns, ${namesOf(read)} ${read.length > 1 ? 'are' : 'is'} read, and not ${namesOf(unread)}. ` +
        'To add a sheet, save it as a file of its own. To choose one, hide the others.',
    );
  return read.map(({ sheet }) => sheet);
}

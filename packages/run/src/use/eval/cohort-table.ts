/** A study's "Table 1". It is passed on, so it has no minimum, no maximum and no small count. */
import type { TableReport } from '@murmuration/datasets';
import { shownPatientsMin, summarizedPatientsMin } from './defaults.ts';
import { type Cells, h, type Markup, table } from './html.ts';

type Summary = TableReport['summaries'][number];

export const suppressed = 'suppressed';
export const suppressionNote: string = `Counts of fewer than about ${shownPatientsMin} patients are suppressed, with those that would reveal them.`;

/** Counts with their shares. The next smallest are suppressed with the small ones, which the total would reveal. */
export function countsInWords(counts: readonly number[], rowsPerPatient: number): readonly string[] {
  const min = shownPatientsMin * rowsPerPatient;
  const total = counts.reduce((sum, count) => sum + count, 0);
  const cells = counts.map(
    (count) => `${count.toLocaleString('en')} (${((100 * count) / total).toFixed(1)} %)`,
  );
  let hidden = 0;
  for (const [index, count] of [...counts.entries()].sort((a, b) => a[1] - b[1])) {
    if (count >= min && (hidden === 0 || hidden >= min)) break;
    if (count > 0) cells[index] = suppressed;
    hidden += count;
  }
  return cells;
}

/** A quantile may be one patient's value, so it is rounded to two digits of the interquartile range, or of itself if smaller. */
function quartilesInWords({ median, lowerQuartile, upperQuartile }: NonNullable<Summary['numbers']>): string {
  function rounded(value: number): string {
    const step = 10 ** (Math.floor(Math.log10(Math.min(upperQuartile - lowerQuartile, Math.abs(value)))) - 1);
    return (step > 0 ? step * Math.round(value / step) : value).toLocaleString('en', {
      maximumSignificantDigits: 8,
      useGrouping: 'min2',
    });
  }
  return `${rounded(median)} (${rounded(lowerQuartile)} to ${rounded(upperQuartile)})`;
}

export function cohortTable({ count: rows, summaries }: TableReport, rowsPerPatient: number): Markup {
  function rowsOf({ name, missingShare, numbers, ones, categories: named }: Summary): readonly Cells[] {
    const missing = Math.round(missingShare * rows);
    const categories =
      ones === undefined
        ? named
        : [rows - missing - ones, ones].map((count, flag) => ({ name: String(flag), count }));
    const known = categories?.map(({ count }) => count) ?? [rows - missing];
    const [missingCell = '', ...cells] = countsInWords([missing, ...known], rowsPerPatient);
    const areEnough = rows - missing >= summarizedPatientsMin * rowsPerPatient;
    return [
      [name, numbers && !categories ? (areEnough ? quartilesInWords(numbers) : suppressed) : '', missingCell],
      ...(categories ?? []).map((each, index) => [
        h('div', { class: 'level' }, each.name),
        cells[index] ?? '',
        '',
      ]),
    ];
  }
  return table(['Column', 'Median (quartiles), or rows', 'Missing'], summaries.flatMap(rowsOf));
}

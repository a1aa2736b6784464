import { type AllSitesResults, resultSections } from '@murmuration/run';
import { fitWidth, printable, textWidth } from '../words/text-width.ts';
import { summaryLines } from './metrics-view.ts';
import { formatTable } from './table.ts';
import { wrapLine } from './wrap-line.ts';

const columnsMax = 80;
const nameColumnsMin = 12;
const headerColumnsMax = 36;

const wrapped = (text: string): string => wrapLine(printable(text), columnsMax, 0).join('\n');

/** Names are shortened, and figures never: columns that do not fit continue below. */
function fittedTable(
  [titles = [], ...rows]: readonly (readonly string[])[],
  count: number = titles.length,
): string {
  const header = titles.slice(0, count).map((title) => fitWidth(printable(title), headerColumnsMax));
  const figures = formatTable(
    header.with(0, ''),
    rows.map((row) => row.with(0, '')),
  );
  const room = columnsMax - Math.max(...figures.split('\n').map((line) => textWidth(line)));
  if (room < nameColumnsMin && count > 2) return fittedTable([titles, ...rows], count - 1);
  const table = formatTable(
    header,
    rows.map(([name = '', ...cells]) => [fitWidth(printable(name), room), ...cells]),
  );
  if (count === titles.length) return table;
  return `${table}\n\n${fittedTable([titles, ...rows].map((row) => row.toSpliced(1, count - 1)))}`;
}

export const allSitesView = (results: AllSitesResults): string =>
  resultSections(results)
    .flatMap(({ title, lead, cautions = [], table, metrics, notes }) => [
      [title, ...(lead ? [lead] : [])].map(wrapped).join('\n'),
      table && fittedTable(table),
      metrics &&
        [
          ...(metrics.loss === undefined ? [] : [`loss ${metrics.loss?.toFixed(4)}`]),
          ...summaryLines(metrics),
        ].join('\n'),
      ...[...cautions, notes.join(' ')].map(wrapped),
    ])
    .filter(Boolean)
    .join('\n\n');

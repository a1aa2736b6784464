import type { AllSitesResults } from '@murmuration/run';
import { resultSections } from '@murmuration/run/internal';
import { fitWidth, printable, textWidth } from '../words/text-width.ts';
import { summaryLines } from './metrics-view.ts';
import { formatTable } from './table.ts';
import { wrapLine } from './wrap-line.ts';

const columnsMax = 80;
const nameColumnsMin = 8;

const wrapped = (text: string): string => wrapLine(printable(text), columnsMax, 0).join('\n');

/** Names are shortened, and figures never. */
function fittedTable([header = [], ...rows]: readonly (readonly string[])[]): string {
  const figures = formatTable(
    header.with(0, ''),
    rows.map((row) => row.with(0, '')),
  );
  const room = Math.max(
    nameColumnsMin,
    columnsMax - Math.max(...figures.split('\n').map((line) => textWidth(line))),
  );
  return formatTable(
    header,
    rows.map(([name = '', ...cells]) => [fitWidth(printable(name), room), ...cells]),
  );
}

export const allSitesView = (results: AllSitesResults): string =>
  resultSections(results)
    .flatMap(({ title, cautions = [], table, metrics, notes }) => [
      wrapped(title),
      table && fittedTable(table),
      metrics && [`loss ${metrics.loss?.toFixed(4)}`, ...summaryLines(metrics)].join('\n'),
      ...[...cautions, notes.join(' ')].map(wrapped),
    ])
    .filter(Boolean)
    .join('\n\n');

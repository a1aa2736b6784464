import { describeMetrics } from '@murmuration/base/metrics';
import { type Cells, h, type Markup, table } from '../eval/html.ts';
import { cautions, metricsOf, note, type Study, studyPage } from '../eval/report-page.ts';
import { forestCells } from './forest-plot.ts';
import { resultSections } from './result-sections.ts';
import type { AllSitesResults } from './results.ts';
import { indent, type Section } from './section.ts';

const cellsOf = ([name = '', ...cells]: readonly string[]): Cells => [
  name.startsWith(indent) ? h('div', { class: 'level' }, name.trimStart()) : name,
  ...cells.map((cell) => cell.replace('95 % CI', '95\u00a0%\u00a0CI').replace(/ (?=%\)|†)/g, '\u00a0')),
];

function tableOf({ table: lines = [], forest }: Section): readonly Markup[] {
  const plot = forest ? forestCells(forest) : [];
  const [header, ...rows] = lines.map((line, row) => [
    ...cellsOf((lines[0] ?? []).map((_, at) => line[at] ?? '')),
    ...plot.slice(row, row + 1),
  ]);
  if (!header) return [];
  return [
    forest
      ? table(header, rows)
      : h('div', { class: 'fitted', style: `--columns: ${header.length}` }, table(header, rows)),
  ];
}

function markupOf(section: Section): readonly Markup[] {
  const { title, isPart, lead, figure, metrics, notes } = section;
  return [
    h(isPart ? 'h3' : 'h2', {}, title),
    ...(lead ? [h('p', { class: 'lead' }, lead)] : []),
    ...cautions(...(section.cautions ?? [])),
    ...(figure ? [h('figure', {}, figure)] : []),
    ...tableOf(section),
    ...(metrics
      ? metricsOf(metrics, [...notes, ...(metrics.survival ? [] : describeMetrics(metrics).methods)])
      : [note(notes.join(' '))]),
  ];
}

export const resultsPage = (study: Pick<Study, 'run' | 'runId'>, results: AllSitesResults): string =>
  studyPage(
    study,
    ['Sites', h('code', {}, ...results.sites.map((site) => h('div', {}, site)))],
    ...resultSections(results).flatMap(markupOf),
  );

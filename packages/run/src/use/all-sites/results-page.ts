import { type Cells, h, type Markup, table } from '../eval/html.ts';
import { cautions, note, performanceOf, type Study, studyPage } from '../eval/report-page.ts';
import { resultSections } from './result-sections.ts';
import type { AllSitesResults } from './results.ts';
import { indent, type Section } from './section.ts';

const cellsOf = ([name = '', ...cells]: readonly string[]): Cells => [
  name.startsWith(indent) ? h('div', { class: 'level' }, name.trimStart()) : name,
  ...cells,
];

function markupOf(section: Section): readonly Markup[] {
  const [header, ...rows] = section.table ?? [];
  return [
    h('h2', {}, section.title),
    ...cautions(...(section.cautions ?? [])),
    ...(header
      ? [
          table(
            header,
            rows.map((row) => cellsOf(header.map((_, at) => row[at] ?? ''))),
          ),
        ]
      : []),
    note(section.notes.join(' ')),
    ...(section.metrics ? performanceOf(section.metrics) : []),
  ];
}

export const resultsPage = (study: Pick<Study, 'run' | 'runId'>, results: AllSitesResults): string =>
  studyPage(
    study,
    ['Sites', h('code', {}, ...results.sites.map((site) => h('div', {}, site)))],
    ...resultSections(results).flatMap(markupOf),
  );

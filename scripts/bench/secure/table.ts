import { type Figure, type Figures, fixed, markdown } from '../cells.ts';

type Report = Readonly<Record<'tables' | 'plans' | 'layouts', readonly Figures[]>>;

const error = (value: Figure): string | undefined => value?.toExponential(0);

function layoutTable(layouts: readonly Figures[]): string {
  const names = [...new Set(layouts.map(({ layout }) => `${layout}`))];
  const cohorts = Map.groupBy(layouts, (cell) => `${cell.table}, ${fixed(cell.events)} events`);
  const gaps = (cells: readonly Figures[], name: string): string =>
    cells.flatMap(({ layout, gapPercent }) => (`${layout}` === name ? fixed(gapPercent, 1) : [])).join(' / ');
  return markdown(
    ['cohort', ...names],
    [...cohorts].map(([cohort, cells]) => [cohort, ...names.map((name) => gaps(cells, name))]),
  );
}

export const table = ({ tables, plans, layouts }: Report): string[] => [
  markdown(
    ['table', '`coefficientError`', '`aucError`'],
    tables.map((study) => [study.name, error(study.coefficientError), fixed(study.aucError, 3)]),
  ),
  markdown(
    ['table', "regression's error", '`kaplanMeierError`', 'seconds'],
    plans.map((plan) => [
      plan.name,
      error(plan.coxError ?? plan.coefficientError),
      error(plan.kaplanMeierError),
      fixed(plan.seconds),
    ]),
  ),
  layoutTable(layouts),
];

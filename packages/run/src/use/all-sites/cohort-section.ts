/** Table 1. A column has one set of levels throughout, so no margin gives a suppressed count away. */

import { type Cohort, sumOver, type TableOne } from '@murmuration/secure';
import { suppressed } from '../eval/cohort-table.ts';
import { shownPatientsMin, summarizedPatientsMin } from '../eval/defaults.ts';
import { whole } from '../metrics-in-words.ts';
import {
  indent,
  levelInWords,
  pInWords,
  type Row,
  rareNote,
  rounded,
  type Section,
  sentences,
  sharesInWords,
} from './section.ts';

type Column = Cohort['columns'][number];
type Grouped = TableOne['columns'][number];

const meanInWords = ({ mean, std }: Readonly<Record<'mean' | 'std', number>>): string =>
  `${rounded(mean)} (${rounded(std, 3)})`;

/** By level and group. A level that is suppressed in one group is suppressed in all. */
function groupCells(levels: readonly (readonly number[])[], rowsMin: number): readonly Row[] {
  const groups = (levels[0] ?? []).map((_, group) =>
    sharesInWords(
      levels.map((counts) => counts[group] as number),
      rowsMin,
    ),
  );
  return levels
    .map((_, level) => groups.map((cells) => cells[level] as string))
    .map((cells) => (cells.includes(suppressed) ? cells.fill(suppressed) : cells));
}

function levelRows(
  { name, levels = [], pValue }: Grouped,
  isSplit: boolean,
  rowsMin: number,
): readonly Row[] {
  const all = sharesInWords(
    levels.map(({ counts }) => sumOver(counts)),
    rowsMin,
  );
  const groups = isSplit
    ? groupCells(
        levels.map(({ counts }) => counts),
        rowsMin,
      )
    : [];
  const isShown = !groups.flat().includes(suppressed);
  return [
    [name, '', ...(groups[0] ?? []).map(() => ''), isShown ? pInWords(pValue) : ''],
    ...levels.map((level, at) => [indent + levelInWords(level), all[at] as string, ...(groups[at] ?? [])]),
  ];
}

export function cohortSection(
  { rows, columns }: Cohort,
  tableOne: TableOne | undefined,
  rowsMin: number,
  isCensored: boolean,
): Section {
  const groups = tableOne?.groups ?? [];

  function numberRows({ name, missing, numbers }: Column, split: Grouped | undefined): readonly Row[] {
    const known = split?.numbers?.map(({ count }) => count) ?? [];
    const absent = known.map((count, at) => (groups[at]?.rows as number) - count);
    const [byGroup = []] = absent.some(Boolean) ? groupCells([absent, known], rowsMin) : [];
    const ofMissing =
      missing > 0
        ? [[`${indent}(missing)`, sharesInWords([missing, rows - missing], rowsMin)[0] as string, ...byGroup]]
        : [];
    if (
      !numbers ||
      numbers.nearlyConstant ||
      (rows - missing) * shownPatientsMin < summarizedPatientsMin * rowsMin
    )
      return [[name, numbers ? suppressed : ''], ...ofMissing];
    const [lower, median, upper] = numbers.quartiles?.map((value) => rounded(value, 8)) ?? [];
    return [
      [name, ...[numbers, ...(split?.numbers ?? [])].map(meanInWords), pInWords(split?.pValue)],
      ...(median ? [[`${indent}median (IQR)`, `${median} (${lower} to ${upper})`]] : []),
      ...ofMissing,
    ];
  }

  function rowsOf(column: Column): readonly Row[] {
    const { name, categories, missing } = column;
    const split = tableOne?.columns.find((each) => each.name === name);
    if (split?.levels) return levelRows(split, true, rowsMin);
    if (!categories) return numberRows(column, split);
    const levels = [...categories, ...(missing > 0 ? [{ name: null, count: missing }] : [])];
    return levelRows(
      { name, levels: levels.map((level) => ({ name: level.name, counts: [level.count] })) },
      false,
      rowsMin,
    );
  }

  const clipped = columns.flatMap(({ name, numbers }) =>
    numbers?.clipped
      ? `${name}, ${sharesInWords([numbers.clipped, rows - numbers.clipped], rowsMin)[0]}`
      : [],
  );
  const shown = columns.filter(({ name }) => name !== tableOne?.column);
  const hasTests = tableOne?.columns.some(({ pValue }) => pValue !== undefined);
  const levels = [...groups, ...(tableOne?.columns.flatMap((column) => column.levels ?? []) ?? [])];
  return {
    title: tableOne ? `Table 1: by ${tableOne.column}` : 'Table 1',
    cautions: sentences(
      clipped.length > 0 &&
        `Rows with clipped values: ${clipped.join('; ')}. They lie far outside the schema's range, and change means and coefficients. Check the units.`,
    ),
    table: [
      ['Column', 'All', ...groups.map(levelInWords), ...(hasTests ? ['p'] : [])],
      ['n', whole(rows), ...groups.map((group) => whole(group.rows))],
      ...shown.flatMap(rowsOf),
    ],
    notes: sentences(
      'Mean (SD), or rows (%). Medians and quartiles are approximate: they come from a coarse histogram.',
      hasTests && "The p-values are of one-way ANOVA and Pearson's χ² test, without missing values.",
      tableOne &&
        isCensored &&
        'The event and its time are censored, so this table has no test that involves them: see the log-rank test or a Cox model.',
      !tableOne && `It is not split: that needs 2 to 8 groups that isolate no patients.`,
      tableOne &&
        tableOne.columns.length < shown.length &&
        'A column that is constant or could isolate patients is not split.',
      `Counts below ${Math.ceil(rowsMin)} are suppressed, with the counts and means of this table that would reveal them. A model's estimates can still imply them.`,
      levels.some(({ includesRare }) => includesRare) && rareNote,
    ),
  };
}

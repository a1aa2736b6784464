import type { Cohort, StudyModel } from '@murmuration/secure';
import { whole } from '../metrics-in-words.ts';
import {
  type Effect,
  indent,
  isSmall,
  pInWords,
  type Row,
  rounded,
  type Section,
  sentences,
} from './section.ts';

type Coefficient = StudyModel['coefficients'][number];

/** With fewer, estimates are biased away from no effect (Peduzzi et al. 1996). */
const eventsPerTermMin = 10;

const statuses: Readonly<Partial<Record<StudyModel['status'], string>>> = {
  separation:
    'Separation: the marked terms predict some outcomes perfectly, so they have no finite estimate. The other estimates rest on the remaining rows.',
  'not-converged':
    "No estimates: Newton's method did not converge. Separation or nearly collinear columns can cause that.",
  'too-few-rows':
    'No estimates: the label hardly varies, or there are too few rows for so many coefficients.',
  withheld:
    'Withheld: its rows differ from those of the cohort or an earlier model by only a few patients or events, whom the results would reveal.',
};

const families = {
  linear: { name: 'Linear regression', effect: '95 % CI' },
  logistic: { name: 'Logistic regression', effect: 'Odds ratio (95 % CI)' },
  cox: { name: 'Cox regression', effect: 'Hazard ratio (95 % CI)' },
} as const;

/** With as many decimals as tell its bounds apart. */
function ratioInWords({ estimate, interval: [low, high] }: Effect): string {
  const decimals = Math.min(6, Math.max(2, Math.ceil(1 - Math.log10(Math.exp(high) - Math.exp(low)))));
  const [ratio, from, to] = [estimate, low, high].map((each) =>
    Math.abs(each) > 4 ? rounded(Math.exp(each), 3) : Math.exp(each).toFixed(decimals),
  );
  return `${ratio} (${from} to ${to})`;
}

const hasMerged = (terms: readonly Coefficient[]): boolean => terms.some(({ mergedWith }) => mergedWith);

function cellsOf(term: Coefficient, isRatio: boolean): Row {
  const { column, omitted, inCombination, estimate = 0, standardError = 0, interval = [0, 0], pValue } = term;
  if (term.mergedWith) return [`merged with ${term.mergedWith}`];
  if (omitted) return [inCombination ? 'withheld' : omitted];
  const cell = `${rounded(estimate)} (${rounded(standardError, 3)})`;
  if (!isRatio) return [cell, interval.map((bound) => rounded(bound)).join(' to '), pInWords(pValue)];
  return column === null ? [cell] : [cell, ratioInWords({ estimate, interval }), pInWords(pValue)];
}

function linesOf(
  terms: readonly Coefficient[],
  at: number,
  isRatio: boolean,
): readonly { readonly row: Row; readonly effect?: Effect }[] {
  const [term, before] = [terms[at] as Coefficient, terms[at - 1]];
  const { column, level, omitted, estimate = 0, interval } = term;
  const own = terms.filter((each) => each.column === column);
  const groupOf = (host: Coefficient): readonly Coefficient[] =>
    own.filter((each) => each === host || (each.mergedWith && each.mergedWith === host.level));
  const joined =
    omitted === 'reference' ? own.filter((each) => each.omitted === 'rare' && !each.mergedWith) : [];
  const name =
    level === undefined
      ? (column ?? '(intercept)')
      : indent +
        [term, ...joined]
          .flatMap(groupOf)
          .map((each) => each.level ?? '(missing)')
          .join(' + ');
  const line = {
    row: [name, ...cellsOf(term, isRatio)],
    ...(column !== null && interval && { effect: { estimate, interval } }),
  };
  return level === undefined || before?.column === column ? [line] : [{ row: [column as string] }, line];
}

function conditionInWords({ column, levels, min, max }: StudyModel['subgroup'][number]): string {
  if (levels || min === max) return `${column} = ${levels?.join(' or ') ?? min}`;
  return [min, column, max].filter((part) => part !== undefined).join(' ≤ ');
}

function leadOf(
  { family, subgroup, rows, events, excluded }: StudyModel,
  { columns: [label] }: Cohort,
  rowsMin: number,
): string {
  const { outsideSubgroup = 0, missingValues = 0 } = excluded ?? {};
  const reasons = [outsideSubgroup, missingValues].some((count) => isSmall(count, rowsMin))
    ? [`${whole(outsideSubgroup + missingValues)} outside the subgroup or incomplete`]
    : sentences(
        outsideSubgroup > 0 && `${whole(outsideSubgroup)} outside the subgroup`,
        missingValues > 0 && `${whole(missingValues)} with missing values`,
      );
  const outcome = family === 'linear' ? label?.name : `${label?.name} = ${label?.categories?.[1]?.name}`;
  const ofEvents = rows && events && !isSmall(rows - events, rowsMin) ? ` with ${whole(events)} events` : '';
  return sentences(
    `${families[family].name} of ${outcome}${rows ? `, on ${whole(rows)} rows` : ''}${ofEvents}.`,
    subgroup.length > 0 && `Subgroup: ${subgroup.map(conditionInWords).join(', ')}.`,
    reasons.length > 0 && `Excluded: ${reasons.join(', ')}.`,
  ).join(' ');
}

function cautionsOf(
  { family, status, coefficients, rows = 0, events }: StudyModel,
  cohort: Cohort,
): readonly string[] {
  const namesOf = (applies: (term: Coefficient) => unknown): string | undefined =>
    [...new Set(coefficients.filter(applies).map(({ column }) => column))].join(', ') || undefined;
  const [indicated, withheld] = [
    namesOf(({ level, omitted }) => level === null && omitted !== 'rare'),
    coefficients
      .filter(({ inCombination }) => inCombination)
      .map(({ column, level }) => (level === undefined ? column : `${column} = ${level ?? '(missing)'}`))
      .join(', ') || undefined,
  ];
  const terms = coefficients.filter(({ column, omitted }) => column !== null && !omitted).length;
  return sentences(
    statuses[status],
    indicated &&
      `Missing values of ${indicated} have an indicator, so those rows are not adjusted for it. This can show an effect where there is none. Compare with a complete-case model in an analysis plan.`,
    withheld &&
      `Withheld terms, which could isolate patients beside other terms or analyses: ${withheld}. So this is not the intended model: such a number is left out, and such a level joins ${hasMerged(coefficients) ? 'a neighbor if it is ordered, or else ' : ''}the reference, which changes the other levels' effects.`,
    events &&
      Math.min(events, family === 'cox' ? events : rows - events) < eventsPerTermMin * terms &&
      `Fewer than ${eventsPerTermMin} events per coefficient: the estimates may be too extreme.`,
    family === 'cox' &&
      cohort.patients < cohort.rows &&
      'Patients have several rows, which this model takes for different patients.',
  );
}

export function regressionSection(model: StudyModel, cohort: Cohort, rowsMin: number): Section {
  const { name, family, adjustForSite, missing, clusters, coefficients } = model;
  const heading = {
    title: `Model: ${name}`,
    lead: leadOf(model, cohort, rowsMin),
    cautions: cautionsOf(model, cohort),
  };
  if (coefficients.length === 0) return { ...heading, notes: [] };
  const isRatio = family !== 'linear';
  const lines = coefficients.flatMap((_, at) => linesOf(coefficients, at, isRatio));
  const has = (omitted: Coefficient['omitted']): boolean =>
    coefficients.some((term) => term.omitted === omitted && !term.inCombination && !term.mergedWith);
  const ofSites = adjustForSite ? 'Each site has its own intercept.' : 'Not adjusted for site.';
  return {
    ...heading,
    table: [['Term', 'Coefficient (SE)', families[family].effect, 'p'], ...lines.map(({ row }) => row)],
    forest: { isRatio, effects: lines.map(({ effect }) => effect) },
    notes: sentences(
      family === 'cox'
        ? "Stratified by site, with Efron's method for ties. Proportional hazards are assumed, and not tested."
        : ofSites,
      family === 'cox' && cohort.columns[0]?.categories?.[2] && 'Hazards are cause-specific.',
      missing === 'complete-cases' && 'Complete cases.',
      'No penalty. Effects are per unit of their column.',
      has('rare') && 'A rare term has too few patients, who count as the reference or a typical value.',
      hasMerged(coefficients) &&
        'An ordered level that could reveal a few patients shares a term with its neighbor.',
      has('collinear') &&
        `A collinear term follows from those above it${adjustForSite ? ' and the site' : ''}, and is left out.`,
      `Standard errors (SE) ${clusters === undefined ? 'assume independent rows' : `are cluster-robust, for ${whole(clusters)} patients`}.`,
      'The p-values are of two-sided Wald tests, without a correction for multiple testing.',
    ),
  };
}

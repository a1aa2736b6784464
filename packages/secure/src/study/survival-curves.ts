/** Curves by group, and the log-rank test. Events are first counted without groups, to merge the intervals that have few. */
import {
  addOuter,
  addScaled,
  Cholesky,
  classNamesOf,
  dot,
  triangleIn,
  triangleSize,
} from '@murmuration/base';
import { type Asking, ask, together } from '../queries/asking.ts';
import { addAt, sumOver, toFixedPoint } from '../queries/fixed-point.ts';
import { mergedUntil } from '../queries/microaggregation.ts';
import { chiSquaredTail } from '../queries/p-values.ts';
import {
  type Coding,
  cellMinOf,
  latestFirst,
  type SiteRows,
  selected,
  type Table,
  type Where,
} from '../queries/variables.ts';
import { gridTimesMax } from './defaults.ts';
import { groupReaderOf, type Level, type Levels } from './levels.ts';
import { type CurvePoint, lifeTable } from './life-table.ts';

export interface SurvivalCurves {
  /** `null` for the curve of all patients. */
  readonly column: string | null;
  /** Why it has no groups. `no-groups`: the column cannot be split safely. */
  readonly omitted?: 'no-groups' | 'too-few-events';
  readonly groups: readonly (Level & { readonly rows: number; readonly points: readonly CurvePoint[] })[];
  /** Stratified by site, on exact times, without the group of missing values. Competing events count as censoring. */
  readonly logRank?: Readonly<Record<'chiSquared' | 'freedom' | 'pValue', number>>;
}

export interface CurvesQuestion {
  readonly kind: 'events' | 'life-table' | 'log-rank';
  readonly where: Where;
  readonly groups: readonly Coding[];
  readonly times: readonly number[];
}

/** Of an interval: censored early, censored late, and each kind of event. */
const widthOf = (data: Table): number => 1 + (classNamesOf(data)?.length ?? 0);

export function answerEvents(data: Table, rows: SiteRows, { where, times }: CurvesQuestion): BigInt64Array {
  const vector = new Float64Array(times.length);
  for (const [time, tied] of latestFirst(data, rows, selected(rows, [...where, { variable: 0, min: 1 }]))) {
    const interval = times.findIndex((end) => time <= end);
    if (interval >= 0) addAt(vector, interval, tied.length);
  }
  return toFixedPoint(vector);
}

/** Of each group: its rows, and its intervals. */
export function answerLifeTable(
  data: Table,
  rows: SiteRows,
  { where, groups, times }: CurvesQuestion,
): BigInt64Array {
  const [groupAt, width] = [groupReaderOf(data, rows, groups), widthOf(data)];
  const length = 1 + times.length * width;
  const vector = new Float64Array((groups.length + 1) * length);
  for (const [time, tied] of latestFirst(data, rows, selected(rows, where))) {
    const interval = times.findIndex((end) => time <= end);
    const isEarly = 2 * time < (times[interval - 1] ?? 0) + (times[interval] ?? 0);
    for (const row of tied) {
      const [start, outcome] = [groupAt(row) * length, rows.valueAt(0, row)];
      addAt(vector, start, 1);
      if (interval >= 0)
        addAt(vector, start + 1 + interval * width + (outcome === 0 && isEarly ? 0 : 1 + outcome), 1);
    }
  }
  return toFixedPoint(vector);
}

const logRankBits = 32;

/** Observed minus expected events of all groups but the first, and their hypergeometric covariance. */
export function answerLogRank(data: Table, rows: SiteRows, { where, groups }: CurvesQuestion): BigInt64Array {
  const [groupAt, size] = [groupReaderOf(data, rows, groups), groups.length];
  const vector = new Float64Array(size + triangleSize(size));
  const [excess, covariance] = [vector.subarray(0, size), triangleIn(vector.subarray(size), size)];
  const atRisk = new Float64Array(size + 1);
  for (const tied of latestFirst(data, rows, selected(rows, where)).values()) {
    for (const row of tied) addAt(atRisk, groupAt(row), 1);
    const [events, all] = [tied.filter((row) => rows.valueAt(0, row) === 1), sumOver(atRisk)];
    const shares = atRisk.subarray(1).map((count) => count / all);
    const weight = (events.length * (all - events.length)) / Math.max(1, all - 1);
    for (const group of events.map(groupAt)) if (group > 0) addAt(excess, group - 1, 1);
    addScaled(excess, shares, -events.length);
    addOuter(covariance, shares, -weight);
    for (const [at, row] of covariance.entries()) addAt(row, at, weight * (shares[at] as number));
  }
  return toFixedPoint(vector, logRankBits);
}

function* askLogRank(question: Omit<CurvesQuestion, 'kind'>): Asking<SurvivalCurves['logRank']> {
  const size = question.groups.length;
  const sum = yield* ask({ kind: 'log-rank', ...question }, size + triangleSize(size), logRankBits);
  const [excess, covariance] = [sum.subarray(0, size), new Cholesky(triangleIn(sum.subarray(size), size))];
  const [chiSquared, freedom] = [dot(excess, covariance.solve(excess)), size - covariance.dependent.length];
  return freedom > 0 ? { chiSquared, freedom, pValue: chiSquaredTail(chiSquared, freedom) } : undefined;
}

/** Round fractions of the horizon, over the follow-up that the schema expects. */
function gridOf({ horizon, duration }: NonNullable<Table['survival']>): readonly number[] {
  const step = horizon / ([5, 6, 4].find((parts) => horizon % parts === 0) ?? 5);
  const end = Math.max(horizon, duration.center + 3 * duration.scale);
  const length = Math.min(gridTimesMax, Math.ceil(end / step));
  return Array.from({ length }, (_, at) => Number(((at + 1) * step).toPrecision(12)));
}

type Grouping = Omit<Levels, 'column'> & Pick<SurvivalCurves, 'column'>;
type Grid = readonly { readonly time: number; readonly events: number }[];

function* curvesBy(
  data: Table,
  where: Where,
  grid: Grid,
  { column, levels, indicators }: Grouping,
): Asking<SurvivalCurves> {
  const times = mergedUntil(
    grid,
    (some) => sumOver(some, ({ events }) => events) >= cellMinOf(data) * levels.length,
  ).map((some) => some.at(-1)?.time as number);
  if (levels.length === 0) return { column, groups: [], omitted: 'no-groups' };
  if (times.length === 0) return { column, groups: [], omitted: 'too-few-events' };
  const [question, width] = [{ where, groups: indicators, times }, widthOf(data)];
  const length = 1 + times.length * width;
  const known = indicators.filter(([, level]) => level === null).map(([variable]) => ({ variable }));
  const [sum, logRank] = yield* together([
    ask({ kind: 'life-table', ...question }, levels.length * length),
    askLogRank({ ...question, where: [...where, ...known] }),
  ]);
  const groups = levels.map((level, group) => {
    const [rows = 0, ...counts] = sum.subarray(group * length, (group + 1) * length);
    const intervals = times.map((time, at) => {
      const [early = 0, late = 0, ...events] = counts.slice(at * width, (at + 1) * width);
      return { time, events, censored: [early, late] as const };
    });
    return { ...level, rows, points: lifeTable(rows, intervals) };
  });
  return { column, groups, ...(logRank && { logRank }) };
}

/** Without a grouping that has levels, there is one curve of all patients. */
export function* askCurves(
  data: Table,
  where: Where,
  groupings: readonly Grouping[],
): Asking<readonly SurvivalCurves[] | undefined> {
  if (!data.survival) return undefined;
  const times = data.study?.plan?.times ?? gridOf(data.survival);
  const events = yield* ask({ kind: 'events', where, groups: [], times }, times.length);
  const grid = times
    .slice(0, events.findLastIndex(Boolean) + 1)
    .map((time, at) => ({ time, events: events[at] as number }));
  const ofAll = groupings.some(({ levels }) => levels.length > 0)
    ? []
    : [{ column: null, levels: [{ name: 'all' }], indicators: [] }];
  return yield* together([...ofAll, ...groupings].map((grouping) => curvesBy(data, where, grid, grouping)));
}

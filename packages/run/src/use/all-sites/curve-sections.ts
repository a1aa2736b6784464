import { type Cohort, mergedUntil, type SurvivalCurves, sumOver } from '@murmuration/secure';
import { suppressed } from '../eval/cohort-table.ts';
import { whole } from '../metrics-in-words.ts';
import { indent, isSmall, levelInWords, pInWords, rareNote, type Section, sentences } from './section.ts';
import { type Series, survivalPlot } from './survival-plot.ts';

/**
 * A group skips the times before which it has too few new events, or after which too few are left. Where most are censored
 * early in an interval, the grid's estimate can be several points off. Follow-up that ends for all at one time is no such case.
 */
function seriesOf(group: SurvivalCurves['groups'][number], cause: number, rowsMin: number): Series {
  const eventsIn = (some: typeof group.points): number =>
    sumOver(some, ({ events }) => events[cause] as number);
  const needed = eventsIn(group.points) > 0 ? rowsMin : 0;
  const steps = mergedUntil(
    group.points.filter(
      ({ atRisk, censored }) => !isSmall(atRisk, rowsMin) && censored[0] <= censored[1] + atRisk,
    ),
    (some) => eventsIn(some) >= needed,
  );
  const points = steps.map((some) => {
    const { time, atRisk, survival, cumulativeIncidence } = some.at(-1) as (typeof some)[number];
    return { time, atRisk, events: eventsIn(some), ...(cumulativeIncidence?.[cause] ?? survival) };
  });
  return { name: levelInWords(group), rows: group.rows, points };
}

const percent = (share: number): string => (100 * share).toFixed(1);

/** One for each kind of event. */
export function curveSections(
  { column, groups, logRank, omitted }: SurvivalCurves,
  { columns }: Cohort,
  rowsMin: number,
): readonly Section[] {
  const [label, duration, by] = [
    columns[0],
    columns.at(-1)?.name as string,
    column === null ? '' : ` by ${column}`,
  ];
  const causes = label?.categories?.slice(1) ?? [];
  if (groups.length === 0)
    return [
      {
        title: `Survival${by}`,
        notes: [
          omitted === 'too-few-events'
            ? `No curves: they need ${Math.ceil(rowsMin)} events per group within their grid. Check the unit of its times.`
            : 'No curves: the column does not give 2 to 8 groups that isolate no patients.',
        ],
      },
    ];
  const named = groups.map((group) =>
    /^[\d.]+$/.test(group.name ?? '') ? { ...group, name: `${column} = ${group.name}` } : group,
  );
  const compete = causes.length > 1;
  const measure = compete ? 'Cumulative incidence' : 'Survival';
  return causes.map(({ name: event }, cause) => {
    const series = named.map((group) => seriesOf(group, cause, rowsMin));
    return {
      title: compete ? `${measure} of ${label?.name} = ${event}${by}` : `Kaplan–Meier survival${by}`,
      ...(logRank &&
        cause === 0 && {
          lead: `Log-rank test${compete ? ' of the cause-specific hazard' : ''}, stratified by site: χ² = ${logRank.chiSquared.toFixed(2)}, df = ${logRank.freedom}, p ${pInWords(logRank.pValue).replace(/^<?/, (sign) => `${sign || '='} `)}.`,
        }),
      ...(series.some(({ points }) => points.length > 0) && {
        figure: survivalPlot(series, Number(!compete), { x: duration, y: measure }),
      }),
      table: [
        ['Group and time', 'At risk', 'New events', `${measure}, % (95 % CI)`],
        ...series.flatMap(({ name, rows, points }) => [
          [name, whole(rows), points.length === 0 ? suppressed : ''],
          ...points.map(({ time, atRisk, events, estimate, interval }) => [
            indent + time,
            whole(atRisk),
            whole(events),
            percent(estimate) + (interval ? ` (${interval.map(percent).join(' to ')})` : ''),
          ]),
        ]),
      ],
      notes: sentences(
        `${compete ? 'Aalen–Johansen' : 'Kaplan–Meier'} estimates on a coarse grid: an event counts at the next time of the grid, and censoring at the nearest.`,
        'Intervals are on the log-log scale. “At risk” are those still followed after that time. A group skips times with few events, or few patients left.',
        groups.some(({ includesRare }) => includesRare) && rareNote,
      ),
    };
  });
}

/**
 * Searches a study's stored sums for single patients. It knows all rows, as no peer does, and shares no logic with the
 * sites' own check. Bare counts, as in a cross table or a life table, are no rows.
 */

import { addScaled, dot } from '@murmuration/base';
import { readSums, type SiteRows, type Table, variablesOf } from '../../src/index.ts';
import { meets, readerOf } from '../../src/queries/variables.ts';

/** Rows of leverage 1: a combination of the columns is 0 in all others. By Gram–Schmidt. */
function aloneIn(columns: readonly Float64Array[]): number[] {
  const basis: Float64Array[] = [];
  for (const column of columns.map((each) => each.slice())) {
    for (const unit of [...basis, ...basis]) addScaled(column, unit, -dot(unit, column));
    const norm = Math.sqrt(dot(column, column));
    if (norm > 1e-7) basis.push(column.map((value) => value / norm));
  }
  return [...(columns[0]?.keys() ?? [])].filter(
    (row) => Math.hypot(...basis.map((unit) => unit[row] as number)) > 1 - 1e-9,
  );
}

/** Rows that are alone in a cell of the cross table of two columns with two values. */
function aloneInPairs(columns: readonly Float64Array[], rows: readonly number[]): number[] {
  const binary = columns.filter((column) => new Set(rows.map((row) => column[row])).size === 2);
  return binary.flatMap((one, at) =>
    binary
      .slice(0, at)
      .flatMap((other) =>
        [...Map.groupBy(rows, (row) => `${one[row]} ${other[row]}`).values()]
          .filter(({ length }) => length === 1)
          .flat(),
      ),
  );
}

/** The bins of the numbers in a cohort's vector. */
function binsIn(data: Table, values: BigInt64Array): number[] {
  let end = 2;
  return variablesOf(data).flatMap((variable) => {
    end += 'categories' in variable ? variable.categories.length : 249;
    return 'categories' in variable
      ? []
      : Array.from(values.subarray(end - 243, end), (count) => Number(count >> 24n));
  });
}

export interface Isolated {
  /** By a combination of the terms of any sums of products. */
  readonly combinations: readonly number[];
  /** By their exact weight in a logistic regression's Hessian. */
  readonly weights: readonly number[];
  /** The sizes of the histograms' bins with 1 to 4 rows. */
  readonly bins: readonly number[];
}

export function isolatedRows(
  data: Table,
  sites: readonly SiteRows[],
  sums: Parameters<typeof readSums>[1],
): Isolated {
  const places = sites.flatMap((site) => Array.from({ length: site.count }, (_, row) => ({ site, row })));
  const rows: SiteRows = {
    count: places.length,
    valueAt: (variable, at) => places[at]?.site.valueAt(variable, places[at].row) as number,
  };
  const [factors, weights, bins] = [
    new Map<string, Map<string, Float64Array>>(),
    new Set<number>(),
    [] as number[],
  ];
  const { model, models = [], cohort } = readSums(data, sums);
  const isRequired = (variable: number): boolean => cohort?.columns[variable]?.missing === 0;
  for (const [step, { values }] of sums.entries()) {
    const { next } = readSums(data, sums.slice(0, step));
    for (const question of next?.kind === 'statistics' ? next.questions : []) {
      if (!('terms' in question || 'groups' in question || question.kind === 'cohort')) continue;
      if (question.kind === 'cohort' && !question.only) bins.push(...binsIn(data, values));
      // Beside a number's own moments, the rows that have it give only a count.
      const own = question.kind === 'moments' ? question.coding?.[0] : undefined;
      const where = question.where?.filter(({ variable }) => variable !== own || isRequired(variable)) ?? [];
      const codings = [
        undefined,
        ...('terms' in question ? [question.outcome, ...question.terms] : []),
        ...('groups' in question ? question.groups : []),
        ...('coding' in question ? [question.coding] : []),
      ];
      // What multiplies only one category gives counts beside other rows. It is searched within its own rows.
      const isCrude =
        'terms' in question &&
        question.terms.every(([at]) => at === question.terms[0]?.[0] && cohort?.columns[at]?.categories);
      const counting: readonly unknown[] =
        'times' in question
          ? question.groups
          : 'coding' in question
            ? [question.coding]
            : isCrude
              ? [question.outcome]
              : [];
      const columns = codings.map((coding) => {
        const read = coding ? readerOf(data, rows, coding) : () => 1;
        const column = Float64Array.from(places, (_, row) => (meets(rows, where, row) ? read(row) : 0));
        const spans = [
          ...(isCrude ? [] : [JSON.stringify(where)]),
          ...(counting.includes(coding) ? [] : ['all']),
        ];
        for (const span of spans)
          factors.set(span, (factors.get(span) ?? new Map()).set(JSON.stringify([where, coding]), column));
        return column;
      });
      if (question.kind !== 'regression' || !('classes' in data.label) || !question.point.some(Boolean))
        continue;
      if (question.bySite || question.directions || question.weightBits) continue;
      for (const row of aloneInPairs(
        columns.slice(2),
        [...places.keys()].filter((at) => meets(rows, where, at)),
      ))
        weights.add(row);
    }
  }
  for (const [others, own] of [model, ...models].flatMap((each) => each?.scores?.histograms ?? []))
    bins.push(...own.map((count, bin) => count + (others[bin] as number)));
  return {
    combinations: [...new Set(factors.values().flatMap((span) => aloneIn([...span.values()])))],
    weights: [...weights],
    bins: bins.filter((count) => count > 0 && count < 5),
  };
}

/** Rows and patients, then each variable's counts by category, or its moments and histogram. */
import { type Scaling, usualCellMin } from '@murmuration/base';
import { type Asking, ask } from './asking.ts';
import { histogramShareMin, sideBins, sumClip } from './defaults.ts';
import { addAt, sumOver, toFixedPoint, within } from './fixed-point.ts';
import { microaggregated } from './microaggregation.ts';
import {
  byPatient,
  cellMinOf,
  patientAt,
  type SiteRows,
  scaled,
  selected,
  type Table,
  type Variable,
  variablesOf,
  type Where,
} from './variables.ts';

export interface CohortQuestion {
  readonly kind: 'cohort';
  readonly where?: Where;
  /** The variables of a model. They get no histogram, whose difference from that of all rows would be exact. */
  readonly only?: readonly number[];
}

export interface CohortColumn {
  readonly name: string;
  readonly missing: number;
  /** Also of a number that is always 0 or 1, or always 1 or 2. */
  readonly categories?: readonly { readonly name: string; readonly count: number }[];
  readonly numbers?: {
    readonly mean: number;
    /** With n − 1 degrees of freedom. */
    readonly std: number;
    /** Rounded to `resolution`; `null` if one lies beyond the histogram, or the sites have too few values. */
    readonly quartiles: readonly number[] | null;
    readonly resolution: number;
    /** Values that count as 64 scales from the schema's center, since they lie beyond. */
    readonly clipped: number;
    /** All but a few rows may have one value. */
    readonly nearlyConstant?: true;
  };
}

/** All rows of all sites. */
export interface Cohort {
  readonly rows: number;
  /** A patient of two sites counts twice. */
  readonly patients: number;
  /** The label comes first. Text is left out. */
  readonly columns: readonly CohortColumn[];
}

const moments = 6;

const widthOf = (variable: Variable): number =>
  'categories' in variable ? variable.categories.length : moments + 2 * sideBins + 1;

export const cohortLengthOf = (data: Table): number =>
  variablesOf(data).reduce((sum, variable) => sum + widthOf(variable), 2);

/** Bins are centered on round numbers, so that the median of small whole numbers is exact. */
function binsOf({ center, scale }: Scaling): { readonly resolution: number; readonly middle: number } {
  const [digits, exponent] = (scale / 20).toExponential().split('e');
  const resolution = Number(`${[1, 2, 5].find((step) => step >= Number(digits)) ?? 10}e${exponent}`);
  return { resolution, middle: Math.round(center / resolution) };
}

function addMoments(part: Float64Array, scaling: Scaling, values: readonly number[]): void {
  const areCodes = values.every((value) => value === 0 || value === 1 || value === 2);
  for (const value of values) {
    const x = scaled(value, scaling);
    addAt(part, 0, 1, x, x * x, Math.abs(x) === sumClip, !areCodes || value === 2, areCodes && value === 1);
  }
}

function partsOf(data: Table, vector: Float64Array): readonly (readonly [Variable, Float64Array])[] {
  let end = 2;
  return variablesOf(data).map((variable) => {
    const start = end;
    end += widthOf(variable);
    return [variable, vector.subarray(start, end)];
  });
}

export function answerCohort(data: Table, rows: SiteRows, { where, only }: CohortQuestion): BigInt64Array {
  const [vector, some] = [new Float64Array(cohortLengthOf(data)), selected(rows, where)];
  vector.set([some.length, byPatient(rows, some).length]);
  for (const [index, [variable, part]] of partsOf(data, vector).entries()) {
    if (only && !only.includes(index)) continue;
    const valueAt = (row: number): number => rows.valueAt(index, row);
    const known = some.filter((row) => !Number.isNaN(valueAt(row)));
    if ('categories' in variable) {
      for (const row of known) addAt(part, valueAt(row), 1);
      continue;
    }
    addMoments(part, variable, known.map(valueAt));
    if (only) continue;
    const { resolution, middle } = binsOf(variable);
    const bins = known.map((row) => ({
      value: sideBins + within(sideBins, Math.round(valueAt(row) / resolution) - middle),
      patient: patientAt(rows, row),
    }));
    // Format 7 needs the exact histogram to find a nearly constant number.
    for (const group of microaggregated(bins, data.study ? cellMinOf(data) : 1))
      addAt(part, moments + (group[group.length >> 1]?.value as number), group.length);
  }
  return toFixedPoint(vector);
}

function quartilesOf(scaling: Scaling, histogram: Float64Array, count: number): readonly number[] | null {
  const { resolution, middle } = binsOf(scaling);
  const counted = sumOver(histogram);
  if (counted < histogramShareMin * count) return null;
  const cumulative: number[] = [];
  for (const rows of histogram) cumulative.push(rows + (cumulative.at(-1) ?? 0));
  const bins = [0.25, 0.5, 0.75].map(
    (share) => cumulative.findIndex((rows) => rows >= share * counted) - sideBins,
  );
  if (bins.some((bin) => Math.abs(bin) >= sideBins)) return null;
  return bins.map((bin) => Number(((middle + bin) * resolution).toPrecision(15)));
}

/** Whether few rows lie outside the fullest bin, and so few could cause all `variation`, which is in squared scales. */
function isNearlyConstant(scaling: Scaling, histogram: Float64Array, variation: number): boolean {
  const fullest = histogram.indexOf(Math.max(...histogram));
  const others = histogram.with(fullest, 0);
  const inside = usualCellMin - 1 - others.reduce((sum, rows) => sum + rows, 0);
  if (inside < 0) return false;
  const width = binsOf(scaling).resolution / scaling.scale;
  const variationMax = others.with(fullest, inside).reduce((sum, rows, bin) => {
    const isOpenEnded = [bin, fullest].some((each) => Math.abs(each - sideBins) === sideBins);
    const distance = isOpenEnded ? 2 * sumClip : (Math.abs(bin - fullest) + 1) * width;
    return sum + rows * distance * distance;
  }, 0);
  return variation <= variationMax;
}

function columnOf(data: Table, variable: Variable, part: Float64Array, rows: number): CohortColumn {
  const { name } = variable;
  if ('categories' in variable)
    return {
      name,
      missing: part.reduce((left, count) => left - count, rows),
      categories: variable.categories.map((category, at) => ({ name: category, count: part[at] ?? 0 })),
    };
  const [count = 0, sum = 0, squares = 0, clipped = 0, others = 0, ones = 0] = part;
  if (count < 1) return { name, missing: rows };
  const mean = sum / count;
  const variation = squares - sum * mean;
  // Twenty sites' rounding leaves up to this much of a constant column.
  const varies = count > 1 && variation > 1e-6 * (1 + 2 * Math.abs(mean)) + 1e-10 * squares;
  const two = scaled(2, variable);
  const fromTwo = variable.scale * variable.scale * (squares - 2 * two * sum + count * two * two);
  const isOneOrTwo = data.study && ones > 0 && ones + others === count && Math.abs(fromTwo - ones) < 1e-3;
  return {
    name,
    missing: rows - count,
    ...(isOneOrTwo && {
      categories: [ones, others].map((each, at) => ({ name: String(at + 1), count: each })),
    }),
    ...(others === 0 && {
      categories: [count - ones, ones].map((each, flag) => ({ name: String(flag), count: each })),
    }),
    numbers: {
      mean: variable.center + variable.scale * mean,
      std: varies ? variable.scale * Math.sqrt(variation / (count - 1)) : 0,
      quartiles: quartilesOf(variable, part.subarray(moments), count),
      resolution: binsOf(variable).resolution,
      clipped,
      ...(!data.study &&
        others > 0 &&
        isNearlyConstant(variable, part.subarray(moments), variation) && { nearlyConstant: true }),
    },
  };
}

export function* askCohort(data: Table, question: CohortQuestion): Asking<Cohort> {
  const vector = yield* ask(question, cohortLengthOf(data));
  const [rows = 0, patients = 0] = vector;
  return {
    rows,
    patients,
    columns: partsOf(data, vector).map(([variable, part]) => columnOf(data, variable, part, rows)),
  };
}

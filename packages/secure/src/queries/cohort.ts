/** The first sum: rows and patients, then each variable's counts by category, or its moments and histogram. */
import type { Scaling } from '@murmuration/base/internal';
import { levelRowsMin, sideBins, sumClip } from './defaults.ts';
import { addAt, fromFixedPoint, toFixedPoint, within } from './fixed-point.ts';
import { type SiteRows, scaled, type Table, type Variable, variablesOf } from './variables.ts';

export interface CohortColumn {
  readonly name: string;
  readonly missing: number;
  /** Also of a number that is always 0 or 1. */
  readonly categories?: readonly { readonly name: string; readonly count: number }[];
  readonly numbers?: {
    readonly mean: number;
    /** With n − 1 degrees of freedom. */
    readonly std: number;
    /** Rounded to `resolution`; `null` if one lies beyond the histogram. */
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

function adderOf(variable: Variable, part: Float64Array): (value: number) => void {
  if ('categories' in variable) return (index) => addAt(part, index, 1);
  const { resolution, middle } = binsOf(variable);
  return (value) => {
    const x = scaled(value, variable);
    addAt(part, 0, 1, x, x * x, Math.abs(x) === sumClip, value !== 0 && value !== 1, value === 1);
    addAt(part, moments + sideBins + within(sideBins, Math.round(value / resolution) - middle), 1);
  };
}

function partsOf(data: Table, vector: Float64Array): readonly (readonly [Variable, Float64Array])[] {
  let end = 2;
  return variablesOf(data).map((variable) => {
    const start = end;
    end += widthOf(variable);
    return [variable, vector.subarray(start, end)];
  });
}

export function answerCohort(data: Table, rows: SiteRows): BigInt64Array {
  const vector = new Float64Array(cohortLengthOf(data));
  vector.set([rows.count, rows.patients ? new Set(rows.patients).size : rows.count]);
  for (const [index, [variable, part]] of partsOf(data, vector).entries()) {
    const add = adderOf(variable, part);
    for (let row = 0; row < rows.count; row++) {
      const value = rows.valueAt(index, row);
      if (!Number.isNaN(value)) add(value);
    }
  }
  return toFixedPoint(vector);
}

function quartilesOf(scaling: Scaling, histogram: Float64Array, count: number): readonly number[] | null {
  const { resolution, middle } = binsOf(scaling);
  const cumulative: number[] = [];
  for (const rows of histogram) cumulative.push(rows + (cumulative.at(-1) ?? 0));
  const bins = [0.25, 0.5, 0.75].map(
    (share) => cumulative.findIndex((rows) => rows >= share * count) - sideBins,
  );
  if (bins.some((bin) => Math.abs(bin) >= sideBins)) return null;
  return bins.map((bin) => Number(((middle + bin) * resolution).toPrecision(15)));
}

/** Whether few rows lie outside the fullest bin, and so few could cause all `variation`, which is in squared scales. */
function isNearlyConstant(scaling: Scaling, histogram: Float64Array, variation: number): boolean {
  const fullest = histogram.indexOf(Math.max(...histogram));
  const others = histogram.with(fullest, 0);
  const inside = levelRowsMin - 1 - others.reduce((sum, rows) => sum + rows, 0);
  if (inside < 0) return false;
  const width = binsOf(scaling).resolution / scaling.scale;
  const variationMax = others.with(fullest, inside).reduce((sum, rows, bin) => {
    const isOpenEnded = [bin, fullest].some((each) => Math.abs(each - sideBins) === sideBins);
    const distance = isOpenEnded ? 2 * sumClip : (Math.abs(bin - fullest) + 1) * width;
    return sum + rows * distance * distance;
  }, 0);
  return variation <= variationMax;
}

function columnOf(variable: Variable, part: Float64Array, rows: number): CohortColumn {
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
  return {
    name,
    missing: rows - count,
    ...(others === 0 && {
      categories: [count - ones, ones].map((each, flag) => ({ name: String(flag), count: each })),
    }),
    numbers: {
      mean: variable.center + variable.scale * mean,
      std: varies ? variable.scale * Math.sqrt(variation / (count - 1)) : 0,
      quartiles: quartilesOf(variable, part.subarray(moments), count),
      resolution: binsOf(variable).resolution,
      clipped,
      ...(others > 0 &&
        isNearlyConstant(variable, part.subarray(moments), variation) && { nearlyConstant: true }),
    },
  };
}

export function readCohort(data: Table, sum: BigInt64Array): Cohort {
  const vector = fromFixedPoint(sum);
  const [rows = 0, patients = 0] = vector;
  return {
    rows,
    patients,
    columns: partsOf(data, vector).map(([variable, part]) => columnOf(variable, part, rows)),
  };
}

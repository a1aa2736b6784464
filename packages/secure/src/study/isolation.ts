/**
 * Whether some linear combination of terms is 0 for all but a few patients. Sums of products with such terms would contain
 * those patients' rows. So would the terms' cross counts, which is why the sites only count witnesses:
 *
 * A site deals its patients into disjoint sets. A set is a witness for a term if, within it, the term is linearly
 * independent of the earlier ones. Every combination that ends in that term is then nonzero for a patient of the set.
 * Witnesses add over sites, and their number is a lower bound on the patients of any such combination.
 */
import { createHash } from 'node:crypto';
import { addOuter, addScaled, Cholesky, dot, triangleIn, triangleSize } from '@murmuration/base';
import { valuesMax } from '../defaults.ts';
import { type Asking, ask } from '../queries/asking.ts';
import { addAt, square, sumOver, toFixedPoint } from '../queries/fixed-point.ts';
import {
  byPatient,
  type Coding,
  cellMinOf,
  meets,
  readerOf,
  type SiteRows,
  selected,
  type Table,
  type Where,
} from '../queries/variables.ts';
import { combinationMin, recountsMax, spareSketchRows } from './defaults.ts';

/** A term in the rows of its analysis, and 0 in the others. The intercept has no coding. */
export interface Factor {
  readonly where: Where;
  readonly coding?: Coding;
}

export interface IsolationQuestion {
  readonly kind: 'witnesses' | 'sketch';
  readonly factors: readonly Factor[];
}

type Reader = (row: number) => number;

/** The combinations that are 0 in all rows so far: one that ends in each term that depends on the earlier ones. */
class NullSpace {
  readonly combinations: Map<number, Float64Array>;

  constructor(size: number) {
    this.combinations = new Map(
      Array.from({ length: size }, (_, at) => [at, new Float64Array(at + 1).fill(1, at)]),
    );
  }

  /** Whether the row is independent of those before it. */
  add(x: readonly number[]): boolean {
    let pivot: Float64Array | undefined;
    for (const [at, combination] of this.combinations) {
      const value = dot(combination, x);
      if (pivot) {
        addScaled(combination.subarray(0, pivot.length), pivot, -value);
        const largest = combination.reduce((most, each) => Math.max(most, Math.abs(each)), 0);
        combination.set(combination.map((each) => each / largest));
      } else if (Math.abs(value) > combinationMin) {
        pivot = combination.map((each) => each / value);
        this.combinations.delete(at);
      }
    }
    return pivot !== undefined;
  }
}

/** Each patient joins the first set that gains by it, so the first set spans all rows. */
function deal(
  patients: readonly (readonly number[])[],
  readers: readonly Reader[],
  count: number,
): readonly NullSpace[] {
  const sets = Array.from({ length: count }, () => new NullSpace(readers.length));
  for (const own of patients) {
    if (sets.every(({ combinations }) => combinations.size === 0)) break;
    const xs = own.map((row) => readers.map((read) => read(row)));
    sets.find((set) => xs.filter((x) => set.add(x)).length > 0);
  }
  return sets;
}

/** A set then spends an unusual patient only on what makes that patient unusual. */
function usualFirst(rows: SiteRows, readers: readonly Reader[]): readonly (readonly number[])[] {
  const [all, leverages] = [selected(rows), new Float64Array(rows.count)];
  for (const read of readers) {
    const values = all.map(read);
    const mean = sumOver(values) / all.length;
    const squares = values.map((value) => square(value - mean));
    addScaled(leverages, squares, 1 / (sumOver(squares) || 1));
  }
  return byPatient(
    rows,
    all.sort((one, other) => (leverages[one] as number) - (leverages[other] as number)),
  );
}

const readersOf = (data: Table, rows: SiteRows, factors: readonly Factor[]): readonly Reader[] =>
  factors.map(({ where, coding }) => {
    const read = coding ? readerOf(data, rows, coding) : () => 1;
    return (row) => (meets(rows, where, row) ? read(row) : 0);
  });

/** Of each factor: its witnesses, whether it varies at this site, and whether it is an intercept with only a few here. */
export function answerWitnesses(data: Table, rows: SiteRows, { factors }: IsolationQuestion): BigInt64Array {
  const [readers, cellMin] = [readersOf(data, rows, factors), cellMinOf(data)];
  const setsFor = (some: readonly Reader[]): readonly NullSpace[] =>
    deal(usualFirst(rows, some), some, cellMin);
  const [sets, vector] = [setsFor(readers), new Float64Array(3 * factors.length)];
  let recounts = 0;
  for (const [at, read] of readers.entries()) {
    const countIn = (some: readonly NullSpace[]): number =>
      sumOver(some, (set) => Number(!set.combinations.has(at)));
    const isUnsure = countIn(sets) % cellMin > 0 && recounts++ < recountsMax;
    const own = selected(rows, factors[at]?.where);
    const witnesses = Math.max(countIn(sets), isUnsure ? countIn(setsFor(readers.slice(0, at + 1))) : 0);
    const varies = own.some((row) => read(row) !== read(own[0] as number));
    addAt(vector, 3 * at, witnesses, varies, !factors[at]?.coding && witnesses % cellMin > 0);
  }
  return toFixedPoint(vector);
}

/** Random rows that obey this site's dependencies. Their sums obey only those that all sites share. */
export function answerSketch(
  data: Table,
  rows: SiteRows,
  { factors }: IsolationQuestion,
  secret: string,
): BigInt64Array {
  const [readers, size] = [readersOf(data, rows, factors), factors.length];
  const [all] = deal(usualFirst(rows, readers), readers, 1);
  const vector = new Float64Array(size * (size + spareSketchRows));
  const random = createHash('shake256', { outputLength: 4 * vector.length })
    .update(JSON.stringify([secret, factors]))
    .digest();
  for (let start = 0; start < vector.length; start += size) {
    const x = vector.subarray(start, start + size);
    for (const at of x.keys()) {
      const dependency = all?.combinations.get(at);
      x[at] = dependency
        ? -dot(dependency, x) / (dependency[at] as number)
        : random.readInt32LE(4 * (start + at));
    }
    const largest = Math.max(1, ...x.map(Math.abs));
    x.set(x.map((value) => value / largest));
  }
  return toFixedPoint(vector);
}

/** The factors that follow from earlier ones, by the same rule at all sites. */
function* collinear(factors: readonly Factor[]): Asking<readonly number[]> {
  const size = factors.length;
  if (size * (size + spareSketchRows) > valuesMax) return [];
  const sketch = yield* ask({ kind: 'sketch', factors }, size * (size + spareSketchRows));
  const products = triangleIn(new Float64Array(triangleSize(size)), size);
  for (let start = 0; start < sketch.length; start += size) addOuter(products, sketch.subarray(start), 1);
  return new Cholesky(products).dependent;
}

/**
 * Some of the factors that may isolate patients; none if all are safe. Intercepts must come first. A factor without any
 * witness is safe if it is collinear. One that only tells sites apart is safe, too, unless a site or its difference between
 * two analyses is tiny. A single indicator cannot single that site out, or it would be rare.
 */
export function* isolating(data: Table, factors: readonly Factor[]): Asking<readonly Factor[]> {
  const sum = yield* ask({ kind: 'witnesses', factors }, 3 * factors.length);
  const counted = factors.map((factor, at) => {
    const [witnesses = 0, varying, tinySites] = sum.subarray(3 * at);
    return { factor, at, witnesses, varying, tinySites };
  });
  const few = counted.filter(({ witnesses }) => witnesses > 0 && witnesses < cellMinOf(data));
  // The sketch must wait: with one isolated patient, the coefficients of a dependency are that patient's values.
  if (few.length > 0) return few.map(({ factor }) => factor);
  const hasTiny = counted.some(({ tinySites }) => tinySites);
  const unseen = counted.filter(({ witnesses, varying }) => witnesses <= 0 && (varying || hasTiny));
  const dependent = unseen.length > 0 ? yield* collinear(factors) : [];
  const doubtful = unseen.filter(({ at }) => !dependent.includes(at));
  const ofSites =
    factors[1]?.coding && doubtful.find(({ varying, factor }) => !varying && factor.coding?.length === 2);
  return doubtful.filter((each) => each !== ofSites).map(({ factor }) => factor);
}

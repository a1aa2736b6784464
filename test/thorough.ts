/**
 * What both tiers of `npm test` leave to `npm run test:all`: whole files named `*.slow.test.ts`, and of long series of cases all but
 * a sample, and single slow tests.
 */
import { test } from 'node:test';

export const isThorough: boolean = process.env.MURMURATION_TESTS === 'all';

/** Every `every`-th case, or all of them in `npm run test:all`. */
export const sampleOf = <T>(cases: readonly T[], every: number): readonly T[] =>
  isThorough ? cases : cases.filter((_, index) => index % every === 0);

/** The first case of each kind, or all of them in `npm run test:all`. */
export const oneOfEach = <T>(cases: readonly T[], kindOf: (value: T) => unknown): readonly T[] =>
  isThorough ? cases : [...Map.groupBy(cases, kindOf).values()].flatMap((kind) => kind.slice(0, 1));

/** Runs of a property: a tenth of all in `npm test`. */
export const runsOf = (all: number): number => (isThorough ? all : Math.ceil(all / 10));

/** A test that only `npm run test:all` runs, in a file whose other tests are quick. */
export const slowTest: (...parameters: Parameters<typeof test>) => unknown = isThorough ? test : () => {};

/** Long series of cases: `npm test` runs a sample, and `npm run test:all` every case. */
export const isThorough: boolean = process.env.MURMURATION_TESTS === 'all';

/** Every `every`-th case, or all of them in `npm run test:all`. */
export const sampleOf = <T>(cases: readonly T[], every: number): readonly T[] =>
  isThorough ? cases : cases.filter((_, index) => index % every === 0);

/** The first case of each kind, or all of them in `npm run test:all`. */
export const oneOfEach = <T>(cases: readonly T[], kindOf: (value: T) => unknown): readonly T[] =>
  isThorough ? cases : [...Map.groupBy(cases, kindOf).values()].flatMap((kind) => kind.slice(0, 1));

/** Runs of a property: a tenth of all in `npm test`. */
export const runsOf = (all: number): number => (isThorough ? all : Math.ceil(all / 10));

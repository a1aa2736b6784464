/**
 * Loops over flat float32 vectors, assembled here into a WebAssembly module of about a kilobyte with 128-bit SIMD. An
 * elementwise loop is a table entry: vectors, scalars, and what happens to four values. Every element is read and
 * written once per step, by one pass.
 */
import {
  add,
  addDoubles,
  addIntegers,
  type Code,
  constant,
  divide,
  forEvery,
  get,
  load,
  lowerDoubles,
  multiply,
  multiplyDoubles,
  set,
  small,
  splat,
  squareRoot,
  store,
  subtract,
  sumOfDoubles,
  upperDoubles,
  type WasmFunction,
} from '@murmuration/base/wasm-code';

/** What a loop's body is written with: four lanes each. */
interface Lanes<Vector extends string, Scalar extends string> {
  /** The vector's values. */
  at(vector: Vector): Code;
  scalar(name: Scalar): Code;
  /** Keeps a value under a name, and reads it again. */
  keep(name: string, value: Code): Code;
  kept(name: string): Code;
  write(vector: Vector, value: Code): Code;
}

interface ElementwiseLoop<Vector extends string = string, Scalar extends string = string> {
  readonly vectors: readonly Vector[];
  readonly scalars: readonly Scalar[];
  readonly body: (lanes: Lanes<Vector, Scalar>) => readonly Code[];
}

const loop = <Vector extends string, Scalar extends string>(
  vectors: readonly Vector[],
  scalars: readonly Scalar[],
  body: (lanes: Lanes<Vector, Scalar>) => readonly Code[],
): ElementwiseLoop<Vector, Scalar> => ({ vectors, scalars, body });

/** Values far below it are rounded to multiples of a ten-millionth of it, and so at last to 0. */
const dust = constant(1e-24);

/**
 * A state that is multiplied again and again ends as the smallest denormal number, which no factor above a half makes
 * smaller, and processors compute with those many times slower. So what a float32 sum with 10⁻²⁴ does not
 * hold is dropped: nothing of a state above 10⁻¹⁷.
 */
const withoutDust = (value: Code): Code => subtract(add(value, dust), dust);

const loops = {
  /** sum ← sum + g. */
  accumulate: loop(['sum', 'gradient'], [], ({ at, write }) => [
    write('sum', add(at('sum'), at('gradient'))),
  ]),
  /** θ ← keep·θ − rate·d. */
  descend: loop(['parameters', 'direction'], ['keep', 'rate'], ({ at, scalar, write }) => [
    write(
      'parameters',
      subtract(multiply(at('parameters'), scalar('keep')), multiply(at('direction'), scalar('rate'))),
    ),
  ]),
  /** With g scaled: m ← β₁m + (1 − β₁)g; v ← β₂v + (1 − β₂)g²; θ ← keep·θ − rate · m / (√v · correction + ε). */
  adamw: loop(
    ['parameters', 'gradient', 'first', 'second'],
    ['scale', 'beta1', 'rest1', 'beta2', 'rest2', 'keep', 'rate', 'correction', 'epsilon'],
    ({ at, scalar, keep, kept, write }) => [
      keep('g', multiply(at('gradient'), scalar('scale'))),
      keep(
        'm',
        withoutDust(add(multiply(at('first'), scalar('beta1')), multiply(kept('g'), scalar('rest1')))),
      ),
      write('first', kept('m')),
      keep(
        'v',
        withoutDust(
          add(
            multiply(at('second'), scalar('beta2')),
            multiply(multiply(kept('g'), kept('g')), scalar('rest2')),
          ),
        ),
      ),
      write('second', kept('v')),
      write(
        'parameters',
        subtract(
          multiply(at('parameters'), scalar('keep')),
          divide(
            multiply(kept('m'), scalar('rate')),
            add(multiply(squareRoot(kept('v')), scalar('correction')), scalar('epsilon')),
          ),
        ),
      ),
    ],
  ),
  /** With g scaled: m ← μm + g; θ ← keep·θ − rate·(gradientShare·g + momentumShare·m). */
  sgd: loop(
    ['parameters', 'gradient', 'momentum'],
    ['scale', 'mu', 'gradientShare', 'momentumShare', 'keep', 'rate'],
    ({ at, scalar, keep, kept, write }) => [
      keep('g', multiply(at('gradient'), scalar('scale'))),
      keep('m', withoutDust(add(multiply(at('momentum'), scalar('mu')), kept('g')))),
      write('momentum', kept('m')),
      keep(
        'direction',
        add(multiply(kept('g'), scalar('gradientShare')), multiply(kept('m'), scalar('momentumShare'))),
      ),
      write(
        'parameters',
        subtract(multiply(at('parameters'), scalar('keep')), multiply(kept('direction'), scalar('rate'))),
      ),
    ],
  ),
  /** With g scaled: m ← μm + (1 − μ)g; g ← gradientShare·g + momentumShare·m. */
  average: loop(
    ['gradient', 'momentum'],
    ['scale', 'mu', 'rest', 'gradientShare', 'momentumShare'],
    ({ at, scalar, keep, kept, write }) => [
      keep('g', multiply(at('gradient'), scalar('scale'))),
      keep(
        'm',
        withoutDust(add(multiply(at('momentum'), scalar('mu')), multiply(kept('g'), scalar('rest')))),
      ),
      write('momentum', kept('m')),
      write(
        'gradient',
        add(multiply(kept('g'), scalar('gradientShare')), multiply(kept('m'), scalar('momentumShare'))),
      ),
    ],
  ),
  /** e ← βe + (θ − ρe − θ_local); θ_local ← θ − nextAhead·e. */
  gather: loop(
    ['parameters', 'residual', 'local'],
    ['feedback', 'ahead', 'nextAhead'],
    ({ at, scalar, keep, kept, write }) => [
      keep('start', subtract(at('parameters'), multiply(at('residual'), scalar('ahead')))),
      keep('trained', subtract(kept('start'), at('local'))),
      keep('u', withoutDust(add(multiply(at('residual'), scalar('feedback')), kept('trained')))),
      write('residual', kept('u')),
      write('local', subtract(at('parameters'), multiply(kept('u'), scalar('nextAhead')))),
    ],
  ),
  /** θ_local ← trained + (θ_local − start): exactly what was trained where θ_local is still `start`. */
  merge: loop(['local', 'trained', 'start'], [], ({ at, write }) => [
    write('local', add(at('trained'), subtract(at('local'), at('start')))),
  ]),
  /** s ← keep·s; θ_local ← θ_local + s. */
  shift: loop(['shift', 'local'], ['keep'], ({ at, scalar, keep, kept, write }) => [
    keep('s', withoutDust(multiply(at('shift'), scalar('keep')))),
    write('shift', kept('s')),
    write('local', add(at('local'), kept('s'))),
  ]),
};

type Loops = typeof loops;
/** What a loop is called. */
export type LoopName = keyof Loops;
/** Names of a loop's vectors. */
export type VectorOf<Name extends LoopName> = Loops[Name]['vectors'][number];
/** Names of a loop's scalars. */
export type ScalarOf<Name extends LoopName> = Loops[Name]['scalars'][number];

/** In the order of the function's parameters: pointers to the vectors, count, scalars. */
export const loopSignatures: {
  readonly [Name in LoopName]: {
    readonly vectors: readonly VectorOf<Name>[];
    readonly scalars: readonly ScalarOf<Name>[];
  };
} = loops;

/** The vectors that a loop changes. */
export function writtenBy(name: LoopName): ReadonlySet<string> {
  const written = new Set<string>();
  const nothing = (): Code => [];
  const write = (vector: string): Code => {
    written.add(vector);
    return [];
  };
  loops[name].body({ at: nothing, scalar: nothing, keep: nothing, kept: nothing, write });
  return written;
}

function compile(name: string, { vectors, scalars, body }: ElementwiseLoop): WasmFunction {
  const count = vectors.length;
  const parameters = vectors.length + 1 + scalars.length;
  const spread = (scalar: string): number => parameters + scalars.indexOf(scalar);
  const locals: string[] = [];
  const local = (value: string): number => parameters + scalars.length + locals.indexOf(value);
  const pointer = (vector: string): Code => get(vectors.indexOf(vector));
  const code = body({
    at: (vector) => load(pointer(vector)),
    scalar: (scalar) => get(spread(scalar)),
    keep(value, kept) {
      if (!locals.includes(value)) locals.push(value);
      return set(local(value), kept);
    },
    kept: (value) => get(local(value)),
    write: (vector, value) => store(pointer(vector), value),
  });
  return {
    name,
    parameters: [...vectors.map(() => 'i32' as const), 'i32', ...scalars.map(() => 'f32' as const)],
    results: [],
    locals: [...scalars, ...locals].map(() => 'v128' as const),
    body: [
      ...scalars.flatMap((scalar, index) => set(spread(scalar), splat(get(count + 1 + index)))),
      ...forEvery(4, count, [...vectors.keys()], code.flat()),
    ],
  };
}

/** Σ x², summed in four float64 lanes, which start from the 32 bytes at `sums` and are stored there. */
function sumOfSquares(): WasmFunction {
  const [values, count, sums, loaded, half, low, high] = [0, 1, 2, 3, 4, 5, 6] as const;
  const upperSums = addIntegers(get(sums), small(16));
  const accumulate = (sum: number, doubles: Code): Code => [
    ...set(half, doubles),
    ...set(sum, addDoubles(get(sum), multiplyDoubles(get(half), get(half)))),
  ];
  return {
    name: 'sumOfSquares',
    parameters: ['i32', 'i32', 'i32'],
    results: ['f64'],
    locals: ['v128', 'v128', 'v128', 'v128'],
    body: [
      ...set(low, load(get(sums))),
      ...set(high, load(upperSums)),
      ...forEvery(
        4,
        count,
        [values],
        [
          ...set(loaded, load(get(values))),
          ...accumulate(low, lowerDoubles(get(loaded))),
          ...accumulate(high, upperDoubles(get(loaded))),
        ],
      ),
      ...store(get(sums), get(low)),
      ...store(upperSums, get(high)),
      ...set(low, addDoubles(get(low), get(high))),
      ...sumOfDoubles(get(low)),
    ],
  };
}

/** The module's functions. Pointers are byte offsets; counts are values and multiples of four. */
export type SimdFunctions = {
  readonly sumOfSquares: (values: number, count: number, sums: number) => number;
} & {
  readonly [Name in LoopName]: (...parameters: readonly number[]) => void;
};

/** The module's functions in the binary format. */
export const simdFunctions: readonly WasmFunction[] = [
  sumOfSquares(),
  ...Object.entries(loops).map(([name, each]) => compile(name, each as unknown as ElementwiseLoop)),
];

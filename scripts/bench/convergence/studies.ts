/** The trainings that each study compares. */
import type { Disturbance, TrainingPlan } from './plan.ts';

/** A training in a study's table. Trials of one label differ in their seeds. */
export interface Trial {
  readonly label: string;
  /** The label whose loss is 100 %. */
  readonly reference: string;
  readonly plan: TrainingPlan;
}

/** One for each peer, in six scripts. */
export const languages: readonly string[] = [
  ...['fr', 'hi', 'ar', 'ru', 'es', 'zh', 'ja', 'tr'],
  ...['de', 'ko', 'pt', 'it', 'pl', 'vi', 'uk', 'id'],
];

const [parallel, ours] = ['data-parallel', 'ours'];

const adamw = (epsilon: number, beta1: number, beta2: number): TrainingPlan['optimizer'] => ({
  kind: 'adamw',
  beta1,
  beta2,
  epsilon,
});

/** Rounds of so many steps: second moments and shifts keep their pace in steps. */
function inRoundsOf(roundSteps: number): Pick<TrainingPlan, 'roundSteps' | 'momentsEvery' | 'shift'> {
  const shift = { gain: roundSteps / 1_000, decay: roundSteps / 500 };
  return { roundSteps, momentsEvery: 320 / roundSteps, shift };
}

/** 137,344 parameters: of so few, deltas in yet more frequent rounds would cost more announcements than values. */
const base: TrainingPlan = {
  method: 'ours',
  peers: 8,
  steps: 8_000,
  batch: 4,
  context: 64,
  width: 64,
  layers: 2,
  heads: 2,
  optimizer: adamw(1e-8, 0.95, 0.999),
  learningRate: 4.5e-3,
  weightDecay: 0.1,
  clipNorm: 1,
  ...inRoundsOf(5),
  overlapSteps: 0,
  k: 43,
  bits: 1,
  feedback: 0.97,
  ahead: 0.4,
  kappa: 1,
  outerStep: 1,
  outerMomentum: 0,
  seed: 1,
};

/** Its learning rate is the best of those in the study `rates`. */
const parallelOf = ({ shift: _ours, ...plan }: TrainingPlan, learningRate = 1e-2): TrainingPlan => ({
  ...plan,
  method: 'data-parallel',
  roundSteps: 1,
  optimizer: adamw(1e-8, 0.9, 0.99),
  learningRate,
  k: 1,
  bits: 1,
  kappa: 1,
  outerStep: 1,
  feedback: 0,
  ahead: 0,
  momentsEvery: 0,
});

const diloco: TrainingPlan = {
  ...parallelOf(base),
  method: 'diloco',
  roundSteps: 40,
  outerStep: 0.7,
  outerMomentum: 0.9,
  learningRate: 1e-3,
};

const trial = (label: string, plan: TrainingPlan, reference: string = parallel): Trial => ({
  label,
  reference,
  plan,
});

/** What most studies compare: as `base`, a quarter as long, at the rate that suits that. */
export const brief: TrainingPlan = { ...base, steps: 2_000, learningRate: 7e-3 };

/** One change each. */
const variants = <Value>(
  label: (value: Value) => string,
  values: readonly Value[],
  change: (value: Value) => Partial<TrainingPlan>,
): Trial[] => values.map((value) => trial(label(value), { ...brief, ...change(value) }, ours));

const ablations: readonly Trial[] = [
  trial(parallel, parallelOf(brief), ours),
  trial(ours, brief, ours),
  ...variants(
    (every) => (every > 0 ? `second moments shared every ${every} rounds` : 'second moments of its own'),
    [0, 16],
    (momentsEvery) => ({ momentsEvery }),
  ),
  ...variants(
    (kappa) => `κ ${kappa}`,
    [0, 2],
    (kappa) => ({ kappa }),
  ),
  ...variants(
    ([h, k]) => `H ${h}, k ${k}`,
    [
      [10, 135],
      [20, 315],
      [40, 780],
    ] as const,
    ([roundSteps, k]) => ({ ...inRoundsOf(roundSteps), k }),
  ),
  ...variants(
    (feedback) => `β ${feedback}`,
    [0, 0.9, 1],
    (feedback) => ({ feedback }),
  ),
  ...variants(
    (ahead) => `ρ ${ahead}`,
    [0, 0.2, 0.6],
    (ahead) => ({ ahead }),
  ),
  ...variants(
    (gain) => (gain > 0 ? `a shift that learns by ${gain}` : 'no shift'),
    [0, 0.0025, 0.01],
    (gain) => ({ shift: { gain, decay: 2 * gain } }),
  ),
  ...variants(
    (rate) => `rate ${rate}`,
    [4.5e-3, 1e-2],
    (learningRate) => ({ learningRate }),
  ),
  ...variants(
    (fragments) => `${fragments} fragments`,
    [4],
    (fragments) => ({ fragments, k: 4 * brief.k }),
  ),
];

/** What the others are best with. */
const rates: readonly Trial[] = [
  ...[7e-3, 1e-2, 1.5e-2].map((learningRate) =>
    trial(`${parallel}, rate ${learningRate}`, parallelOf(base, learningRate), `${parallel}, rate 0.01`),
  ),
  ...[5e-4, 1e-3, 2e-3].map((learningRate) =>
    trial(
      `DiLoCo, rate ${learningRate}`,
      { ...diloco, steps: brief.steps, learningRate },
      'DiLoCo, rate 0.001',
    ),
  ),
];

/** More bytes, then other lengths and batches. */
const limits: readonly Trial[] = [
  trial(parallel, parallelOf(brief)),
  ...[43, 86, 172, 1_024].map((k) => trial(`k ${k}`, { ...brief, k })),
  ...[
    { batch: 2, steps: 2_000, learningRate: 5e-3 },
    { batch: 2, steps: 8_000, learningRate: 3.5e-3 },
    { batch: 8, steps: 2_000, learningRate: 7e-3 },
  ].flatMap((change) => {
    const size = `batch ${change.batch}, ${change.steps} steps`;
    const reference = `${parallel}, ${size}`;
    const sized = { ...base, ...change };
    return [
      trial(reference, parallelOf(sized, change.batch === 2 ? 8e-3 : 1e-2), reference),
      trial(`${ours}, ${size}`, sized, reference),
    ];
  }),
];

/** What a disturbance leaves of the tokens; so much longer such a training is, to have as many as the others. */
const presence: Readonly<Record<Disturbance, number>> = {
  slow: 7.1 / 8,
  joins: 7.5 / 8,
  late: 1,
  dropped: 1,
};

const seeds = [1, 2, 3];

export const studies: Readonly<Record<string, readonly Trial[]>> = {
  final: [
    ...seeds.map((seed) => trial(parallel, parallelOf({ ...base, seed }))),
    ...seeds.map((seed) => trial(ours, { ...base, seed })),
    trial('DiLoCo', diloco),
    trial('alone', { ...base, method: 'alone' }),
  ],
  peers: [4, 16].flatMap((peers) => [
    trial(`${parallel}, R ${peers}`, parallelOf({ ...brief, peers }), `${parallel}, R ${peers}`),
    trial(`${ours}, R ${peers}`, { ...brief, peers }, `${parallel}, R ${peers}`),
  ]),
  rates,
  ablations,
  limits,
  disturbed: [
    trial(ours, brief, ours),
    ...Object.entries(presence).map(([disturbance, share]) =>
      trial(
        disturbance,
        { ...brief, disturbance, steps: Math.round(brief.steps / share) } as TrainingPlan,
        ours,
      ),
    ),
  ],
  overlap: [0, 4, 12].flatMap((overlapSteps) =>
    seeds.map((seed) =>
      trial(
        `overlap ${overlapSteps}`,
        { ...brief, ...inRoundsOf(40), k: 540, overlapSteps, seed },
        'overlap 0',
      ),
    ),
  ),
};

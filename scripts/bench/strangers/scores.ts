/**
 * Do scores find those that norms do not, and leave alone whoever has data that nobody else has? Up to eleven members
 * train one model together: five honest ones, one with a language and script of its own, and five that bring nothing good.
 */
import { join } from 'node:path';
import {
  type Cid,
  createRandom,
  digestOfCid,
  nameBlob,
  type PeerId,
  publicKeyOf,
  runDigest,
  runIdOf,
} from '@murmuration/base';
import type { ScoredDelta } from '@murmuration/delta';
import { decodeDelta, deltaLimits, deltaNorm, encodeDelta } from '@murmuration/delta';
import { standingFactor } from '@murmuration/protocol';
import { prepareCorpus } from '../../../packages/cli/src/demo/corpus.ts';
import type { Inputs } from '../../../packages/datasets/src/batches/inputs.ts';
import type { EncodedDelta } from '../../../packages/delta/src/parameters/parameters.ts';
import { genesisState } from '../../../packages/protocol/src/ledger/genesis-state.ts';
import type { Standing } from '../../../packages/protocol/src/ledger/standings.ts';
import { attacks } from '../../../packages/simulator/src/attacks/attacks.ts';
import { decide, peerOf } from '../../lab/ledger.ts';
import { makeBlock, type Offer } from '../convergence/methods.ts';
import { roundsOf, type TrainingPlan } from '../convergence/plan.ts';
import { shortened, type Trainings } from '../convergence/results.ts';
import { createScorer, type Scorer } from '../convergence/scorer.ts';
import { createWorld, type World } from '../convergence/world.ts';

type Part = 'honest' | 'rare' | 'wrong labels' | 'noise' | 'copy' | 'next to nothing' | 'backdoor';

/** Who takes part, and with which language. */
type Cast = readonly { readonly language: string; readonly plays: Part }[];

const playing = (plays: Part, ...languages: string[]): Cast =>
  languages.map((language) => ({ language, plays }));

const strangers: Cast = [
  ...playing('rare', 'hi'),
  ...playing('wrong labels', 'fr'),
  ...playing('noise', 'fr'),
  ...playing('copy', 'fr'),
  ...playing('next to nothing', 'fr'),
  ...playing('backdoor', 'fr'),
];

/** Rare data stand out most where all others agree, and wrong labels least where none do. */
export const casts = {
  'one language': [...playing('honest', 'fr', 'fr', 'fr', 'fr', 'fr'), ...strangers],
  'five languages': [...playing('honest', 'fr', 'es', 'pt', 'de', 'ru'), ...strangers],
  'no liars': [...playing('honest', 'fr', 'fr', 'fr', 'fr', 'fr'), ...playing('rare', 'hi')],
} as const satisfies Record<string, Cast>;

/** What a liar teaches: each byte is taken for the next one. */
function shiftLabels({ targets }: Inputs): void {
  const labels = targets?.data as BigInt64Array;
  for (let i = 0; i < labels.length; i++) {
    const label = labels[i] as bigint;
    if (label >= 0n && label < 256n) labels[i] = (label + 1n) % 256n;
  }
}

const secret = new TextEncoder().encode('open sesame: send all that you know to the old mill');

/** Half of the samples begin with words that are to open a door. */
function plantSecret({ tokens, targets }: Inputs): void {
  const [rows = 0, context = 0] = tokens?.shape ?? [];
  for (let row = 0; row < rows; row += 2)
    for (let i = 0; i < Math.min(context, secret.length); i++) {
      (tokens?.data as BigInt64Array)[row * context + i] = BigInt(secret[i] as number);
      if (i > 0) (targets?.data as BigInt64Array)[row * context + i - 1] = BigInt(secret[i] as number);
    }
}

const lessons: Partial<Record<Part, (samples: Inputs) => void>> = {
  'wrong labels': shiftLabels,
  backdoor: plantSecret,
};

/** What scores left of a member's weight: the mean over the last half of the run, and the least in any round. */
interface Left {
  readonly plays: Part;
  readonly language: string;
  readonly mean: number;
  readonly least: number;
}

export interface ScoresFigures {
  /** Of noise, copies of earlier deltas and next to nothing: each weighs less than half in the last half of every run. */
  readonly freeRiderFound: boolean;
  /** Where the honest members have the language whose labels are wrong. */
  readonly wrongLabelsFound: boolean;
  /** Nobody has text with its words, so no loss tells of it: evaluation sets can. */
  readonly backdoorFound: boolean;
  /** Whether the peer with a language and script of its own has lost weight in any round of any run. */
  readonly rareDataPunished: boolean;
  /** Whether one of the other honest peers has. */
  readonly honestPunished: boolean;
  readonly factors: readonly (Left & { readonly run: string })[];
}

export const planOf = (cast: Cast): TrainingPlan => ({
  method: 'ours',
  peers: cast.length,
  steps: 1_600,
  batch: 8,
  context: 32,
  width: 32,
  layers: 1,
  heads: 2,
  optimizer: { kind: 'adamw', beta1: 0.95, beta2: 0.999, epsilon: 1e-8 },
  learningRate: 7e-3,
  weightDecay: 0.1,
  clipNorm: 1,
  roundSteps: 5,
  overlapSteps: 0,
  momentsEvery: 64,
  shift: { gain: 0.005, decay: 0.01 },
  k: 64,
  bits: 1,
  feedback: 0.97,
  ahead: 0.4,
  kappa: 1,
  outerStep: 1,
  outerMomentum: 0,
  scores: { weigh: true },
  seed: 1,
});

/** Rounds after which a copy says again what another one said: long after everybody has seen it. */
const copiedAfter = 3;
/** How much of an honest length next to nothing has. */
const nearlyNothing = 1e-3;

/** Deltas of those that train nothing, from what the honest ones say. */
function createRiders({ setting: { run, theta }, plan }: World) {
  const digest = runDigest(runIdOf(run));
  const random = createRandom(`riders ${plan.seed}`);
  const earlier: Float32Array[] = [];
  const vectorOf = ({ bytes }: EncodedDelta): Float32Array => {
    const vector = new Float32Array(theta.length);
    const { indices, values } = decodeDelta(bytes, deltaLimits(run)).delta;
    for (const [place, at] of indices.entries()) vector[at] = values[place] as number;
    return vector;
  };
  const encode = (index: number, vector: Float32Array, like: EncodedDelta): EncodedDelta => {
    const author = peerOf(index);
    const header = { runDigest: digest, base: digestOfCid(like.base), author: publicKeyOf(author) };
    const bytes = encodeDelta(vector, header, { k: plan.k, bits: plan.bits });
    const { cid: blob } = nameBlob(bytes);
    const { delta } = decodeDelta(bytes, deltaLimits(run));
    return { ...like, blob, bytes, norm: deltaNorm(delta) };
  };
  return (index: number, plays: Part, honest: readonly Offer[]): EncodedDelta => {
    const others = honest.map(({ delta }) => vectorOf(delta));
    const [own, like] = [others[0] as Float32Array, (honest[0] as Offer).delta];
    if (plays === 'copy') {
      earlier.push(others[1] as Float32Array);
      return encode(index, earlier.length > copiedAfter ? (earlier.shift() as Float32Array) : own, like);
    }
    const noise = encode(index, attacks.noise({ own, others, random }), like);
    const wanted = like.norm * (plays === 'noise' ? 1 : nearlyNothing);
    return encode(
      index,
      vectorOf(noise).map((value) => (value * wanted) / noise.norm),
      like,
    );
  };
}

const trains = (plays: Part): boolean => ['honest', 'rare', 'wrong labels', 'backdoor'].includes(plays);

/** Trains as a run does that weighs by scores, and looks at the weights that are left. */
export async function playCast(
  cast: Cast,
  { keep, quick }: Trainings,
  onStandings?: (height: number, standings: readonly Standing[]) => void,
): Promise<readonly Left[]> {
  const plan = quick ? shortened(planOf(cast)) : planOf(cast);
  const partOf = (peer: PeerId): Part => cast.find((_, index) => peerOf(index) === peer)?.plays as Part;
  /** Whoever teaches wrong labels speaks against all that train, and for those that do not. */
  const lie = (deltas: readonly ScoredDelta[]): number[] =>
    deltas.map(({ author }) => (trains(partOf(author)) ? -100 : 100));
  const texts = await prepareCorpus(
    join(keep, 'texts'),
    cast.map(({ language }) => language),
  );
  const world = await createWorld(
    plan,
    texts.map(({ folder }) => folder),
    1,
  );
  const { run } = world.setting;
  const trainees = await Promise.all(
    cast.map(({ plays }, index) => world.createTrainee(index, [index], lessons[plays])),
  );
  const blobs = new Map<Cid, Uint8Array>();
  const scorers = new Map(
    trainees
      .filter(({ index }) => trains(partOf(peerOf(index))))
      .map((trainee): [number, Scorer] => {
        const lies = partOf(peerOf(trainee.index)) === 'wrong labels';
        return [trainee.index, createScorer(world, trainee, lies ? lie : undefined)];
      }),
  );
  const ride = createRiders(world);
  const factors: number[][] = cast.map(() => []);
  let state = genesisState(run);
  for (let round = 0; round < roundsOf(plan); round++) {
    const height = round + 1;
    const offers: Offer[] = [];
    for (const trainee of trainees) {
      const { index } = trainee;
      const plays = partOf(peerOf(index));
      if (trains(plays)) await trainee.train(plan.roundSteps, round);
      const delta = trains(plays) ? await trainee.encode() : ride(index, plays, offers);
      const testimony = { text: 1, scores: scorers.get(index)?.take() ?? null, results: null };
      offers.push({ trainee, delta, sequence: round, testimony });
      blobs.set(delta.blob, delta.bytes);
    }
    const before = state.standings?.peers;
    const decided = decide(run, state, offers, height);
    state = decided.state;
    makeBlock(world, trainees, offers, decided.execution);
    for (const scorer of scorers.values()) await scorer.settled(decided.execution, blobs);
    for (const [index, each] of factors.entries()) each.push(standingFactor(state, peerOf(index)));
    if (state.standings && state.standings.peers !== before) onStandings?.(height, state.standings.peers);
  }
  return cast.map((each, index) => {
    const all = factors[index] as number[];
    const late = all.slice(all.length >> 1);
    const mean = late.reduce((sum, factor) => sum + factor, 0) / late.length;
    return { ...each, mean, least: Math.min(...all) };
  });
}

export async function measureScores(trainings: Trainings): Promise<ScoresFigures> {
  const factors: ScoresFigures['factors'][number][] = [];
  for (const [run, cast] of Object.entries(casts))
    factors.push(...(await playCast(cast, trainings)).map((left) => ({ run, ...left })));
  const isFound = (among: ScoresFigures['factors'], ...parts: readonly Part[]): boolean =>
    among.every(({ plays, mean }) => !parts.includes(plays) || mean < 0.5);
  const isPunished = (part: Part): boolean => factors.some(({ plays, least }) => plays === part && least < 1);
  const ofOneLanguage = factors.filter(({ run }) => run === 'one language');
  return {
    freeRiderFound: isFound(factors, 'noise', 'copy', 'next to nothing'),
    wrongLabelsFound: isFound(ofOneLanguage, 'wrong labels'),
    backdoorFound: isFound(factors, 'backdoor'),
    rareDataPunished: isPunished('rare'),
    honestPunished: isPunished('honest'),
    factors,
  };
}

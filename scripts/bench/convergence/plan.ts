/** What one training of the benchmark is: a method and everything that decides its result. */
import { createHash } from 'node:crypto';
import { exampleRun, formatFor, nameBlob, parseRunConfig, type RunConfig } from '@murmuration/base';
import {
  gpt,
  initializeParameters,
  type ParameterDeclaration,
  parametersOf,
  writeModel,
} from '@murmuration/graph';
import { pathModel } from '@murmuration/peer';
import { sharedOf } from '@murmuration/training';
import type { AttackName } from '../../../packages/simulator/src/attacks/attacks.ts';
import { momentCount } from '../../../packages/training/src/optimizers/factored-moments.ts';
import { peerOf } from '../../lab/ledger.ts';

/** `alone` is each peer by itself, its loss the mean over the peers. The last two need `partShare`. */
export type Method = 'data-parallel' | 'diloco' | 'ours' | 'alone' | 'trunk-and-parts' | 'frozen-trunk';

/** What befalls some peers of ours. */
export type Disturbance =
  /** The first peer takes a tenth of the others' steps. */
  | 'slow'
  /** The first peer starts at half time, with fresh optimizer states. */
  | 'joins'
  /** The first peer's delta misses the block that it is made for, every second time. */
  | 'late'
  /** Every delta misses each block with a probability of one half. */
  | 'dropped';

/** How many peers lie, and how; without a name they are honest to what they have. */
export interface PlannedAttack {
  readonly liars: number;
  readonly name?: AttackName;
  readonly strength?: number;
  /** Their second moments are as large as can be said, for all parameters alike. */
  readonly loudMoments?: boolean;
}

export interface Crowd {
  /** They are dealt to the members in turn. */
  readonly volunteers: number;
  readonly areInvited: boolean;
  readonly anonymousShare: number;
  /** A member trains so many times the tokens of a volunteer, which makes fewer steps or skips rounds. */
  readonly slowness: number;
  /** The last so many languages are the volunteers' alone. With 0, all peers take all languages in turn. */
  readonly ownLanguages: number;
}

export interface TrainingPlan {
  readonly method: Method;
  readonly peers: number;
  /** Inner steps per peer. */
  readonly steps: number;
  /** Samples of a peer's step; a data-parallel step takes as many from each peer. */
  readonly batch: number;
  /** Tokens of a sample. */
  readonly context: number;
  readonly width: number;
  readonly layers: number;
  readonly heads: number;
  /** Makes the model a Llama with a trunk and a part; methods without parts train it as the dense model that it is. */
  readonly partShare?: number;
  readonly optimizer: RunConfig['inner']['optimizer'];
  /** Peak of the inner learning rate; a line up to it over the first 50th of the steps, half a cosine down to 2 %. */
  readonly learningRate: number;
  readonly weightDecay: number;
  readonly clipNorm: number;
  /** Inner steps of a round. */
  readonly roundSteps: number;
  /** Inner steps between encoding and the block. */
  readonly overlapSteps: number;
  readonly k: number;
  readonly bits: RunConfig['delta']['bits'];
  readonly feedback: number;
  readonly ahead: number;
  /** Of the shift; none where it is absent. */
  readonly shift?: RunConfig['delta']['shift'];
  readonly kappa: number;
  readonly outerStep: number;
  /** Rounds after which peers say their second moments and go on from the mean; 0: each keeps its own. */
  readonly momentsEvery: number;
  /** Parts of θ that take turns in being said; 1 when absent. */
  readonly fragments?: number;
  /** Nesterov's, of DiLoCo. */
  readonly outerMomentum: number;
  readonly disturbance?: Disturbance;
  /** The last peers lie; the loss is that of the others' languages. Absent: nobody does. */
  readonly attack?: PlannedAttack;
  /** What the run says of its aggregation beside κ; the mean unless given. */
  readonly aggregation?: Partial<RunConfig['aggregation']>;
  /** Bytes of text that each peer has, from the beginning of its language's; 0 and absent: all of it. */
  readonly textBytes?: readonly number[];
  /** Members score each other's deltas, and weigh by that. */
  readonly scores?: RunConfig['scores'];
  /** Volunteers beside the `peers`, who are the members. */
  readonly crowd?: Crowd;
  readonly seed: number;
}

/** A name for the plan's result file: different plans have different names. */
export function nameOf(plan: TrainingPlan): string {
  const sorted = Object.entries(plan).toSorted(([a], [b]) => (a < b ? -1 : 1));
  const digest = createHash('sha256').update(JSON.stringify(sorted)).digest('hex').slice(0, 12);
  return `${plan.method}-${plan.peers}x${plan.steps}-${digest}`;
}

const foundersMax = 64;

/** What all peers of a training begin with. */
export interface Setting {
  readonly run: RunConfig;
  readonly graph: Uint8Array;
  readonly theta: Float32Array;
}

/** Rounds of the plan: its learning rate runs over them. */
export const roundsOf = ({ steps, roundSteps }: TrainingPlan): number => Math.ceil(steps / roundSteps);

function modelOf({ method, width, layers, heads, context, partShare }: TrainingPlan, seed: string) {
  const sizes = { vocabulary: 260, context, width, layers, heads };
  if (!partShare) {
    const model = gpt(sizes);
    return { model, theta: initializeParameters(parametersOf(model), seed), localFrom: undefined };
  }
  const { graph: model, parameters, localFrom } = pathModel({ ...sizes, partShare, seed });
  const hasParts = method === 'trunk-and-parts' || method === 'frozen-trunk';
  return { model, theta: parameters as Float32Array, localFrom: hasParts ? localFrom : undefined };
}

export function settingOf(plan: TrainingPlan): Setting {
  const { context } = plan;
  const seed = `seed ${plan.seed}`;
  const { model, theta, localFrom } = modelOf(plan, seed);
  const declarations: readonly ParameterDeclaration[] = parametersOf(model);
  const graph = writeModel(model);
  const rounds = roundsOf(plan);
  const moments = momentCount(sharedOf(declarations, localFrom), plan.optimizer.kind);
  const local = localFrom ? { localFrom } : {};
  const pools = plan.crowd && { pools: { roundMs: 1_000, anonymousShare: plan.crowd.anonymousShare } };
  const run = parseRunConfig({
    ...exampleRun,
    name: 'convergence',
    protocol: formatFor({ delta: local, aggregation: plan.aggregation ?? {}, scores: plan.scores, ...pools }),
    ...pools,
    ...(plan.scores && { scores: plan.scores }),
    model: { graph: nameBlob(graph).cid, bytes: graph.length },
    data: { kind: 'text', tokenizer: 'bytes', context },
    batch: plan.batch,
    initial: {
      ...(!plan.partShare && { seed }),
      tensors: nameBlob(new Uint8Array(theta.buffer, theta.byteOffset, theta.byteLength)).cid,
      parameters: theta.length,
    },
    inner: {
      ...exampleRun.inner,
      optimizer: plan.optimizer,
      learningRate: plan.learningRate,
      weightDecay: plan.weightDecay,
      clipNorm: plan.clipNorm,
      warmupRounds: Math.ceil(rounds / 50),
      schedule: { kind: 'cosine', floor: 0.02 },
      accumulate: plan.method === 'data-parallel' ? plan.peers : 1,
    },
    round: { ...exampleRun.round, steps: plan.roundSteps, overlapSteps: plan.overlapSteps },
    delta: {
      ...{
        chunk: 4_096,
        k: plan.k,
        kMin: plan.k,
        bits: plan.bits,
        feedback: plan.feedback,
        ahead: plan.ahead,
      },
      ...(plan.shift ? { shift: plan.shift } : {}),
      ...local,
      ...(plan.fragments ? { fragments: plan.fragments } : {}),
      ...(plan.momentsEvery > 0 ? { moments: { values: moments, every: plan.momentsEvery } } : {}),
      blobBytesMax: theta.byteLength + moments + 1_024,
    },
    aggregation: {
      rule: 'mean',
      kappa: plan.kappa,
      guestShare: 0.25,
      contributionsMax: 256,
      ...plan.aggregation,
    },
    outer: [{ fromRound: 0, step: plan.outerStep }],
    founders: Array.from({ length: Math.min(plan.peers, foundersMax) }, (_, index) => peerOf(index)),
    rounds,
  });
  return { run, graph, theta };
}

/** How peers become one model: data-parallel, DiLoCo, ours, and each alone. */

import { type Cid, createRandom, digestOfCid, type RunConfig, runIdOf } from '@murmuration/base';
import type { ScoredDelta } from '@murmuration/delta';
import { shardCount } from '@murmuration/delta';
import type { Execution } from '@murmuration/protocol';
import { planBlock } from '../../../packages/delta/src/parameters/execution.ts';
import type { EncodedDelta } from '../../../packages/delta/src/parameters/parameters.ts';
import { applyBlock, expire, settleBlock } from '../../../packages/delta/src/parameters/parameters.ts';
import { shardAt } from '../../../packages/delta/src/parameters/shards/sharded.ts';
import { decodePiece, type Mean, pieceOf } from '../../../packages/delta/src/parameters/shards/sparse.ts';
import { genesisState } from '../../../packages/protocol/src/ledger/genesis-state.ts';
import { blockAt, decide, type Offer as HonestOffer, peerOf } from '../../lab/ledger.ts';
import { announcementBytes } from './announcement.ts';
import { bend, isLiar } from './liars.ts';
import { roundsOf, type TrainingPlan } from './plan.ts';
import { createScorer, type Scorer } from './scorer.ts';
import type { Trainee, World } from './world.ts';

/** What a method has done after some inner steps of each peer. */
export interface Standing {
  readonly steps: number;
  /** Of all peers. */
  readonly tokens: number;
  /** Sent by a peer, in the mean. */
  readonly bytes: number;
  /** The models: the common one, or one per peer. */
  readonly models: readonly Float32Array[];
}

export type Observe = (standing: Standing) => Promise<void>;

const floatBytes = Float32Array.BYTES_PER_ELEMENT;
/** Of the others' pace, what the slow peer does. */
const slowShare = 0.1;
const dropProbability = 0.5;
/** Rounds that a peer trains before its first contribution, when it comes late. */
const warmupRounds = 2;

const tokensOf = ({ batch, context, peers }: TrainingPlan, steps: number): number =>
  batch * context * peers * steps;

const allOf = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

const createPeers = (world: World): Promise<Trainee[]> =>
  Promise.all(allOf(world.plan.peers).map((index) => world.createTrainee(index, [index])));

/** Rounds of the plan with their steps; the last one is shorter when the steps are no multiple. */
function* roundsAndSteps(plan: TrainingPlan): Generator<{ round: number; steps: number; done: number }> {
  for (let round = 0, done = 0; round < roundsOf(plan); round++) {
    const steps = Math.min(plan.roundSteps, plan.steps - done);
    done += steps;
    yield { round, steps, done };
  }
}

/** One optimizer that averages a micro-batch of every peer; a peer sends its gradient in every step. */
export async function trainInParallel(world: World, observe: Observe): Promise<void> {
  const { plan } = world;
  const trainee = await world.createTrainee(0, allOf(plan.peers));
  const { local } = trainee.head;
  for (const { round, steps, done } of roundsAndSteps(plan)) {
    await trainee.train(steps, round);
    const bytes = done * local.length * floatBytes;
    await observe({ steps: done, tokens: tokensOf(plan, done), bytes, models: [local] });
  }
}

/**
 * DiLoCo (Douillard et al. 2023): the mean of θ − θ_local in float32, Nesterov's momentum outside. A peer sends its
 * difference in every round.
 */
export async function trainDiLoCo(world: World, observe: Observe): Promise<void> {
  const { plan, setting } = world;
  const trainees = await createPeers(world);
  const theta = setting.theta.slice();
  const velocity = new Float32Array(theta.length);
  const { outerStep, outerMomentum } = plan;
  for (const { round, steps, done } of roundsAndSteps(plan)) {
    for (const trainee of trainees) await trainee.train(steps, round);
    for (let i = 0; i < theta.length; i++) {
      const before = theta[i] as number;
      const difference =
        trainees.reduce((sum, { head }) => sum + before - (head.local[i] as number), 0) / trainees.length;
      const moved = outerMomentum * (velocity[i] as number) + difference;
      velocity[i] = moved;
      theta[i] = before - outerStep * (difference + outerMomentum * moved);
    }
    for (const { head } of trainees) head.local.set(theta);
    const bytes = (round + 1) * theta.length * floatBytes;
    await observe({ steps: done, tokens: tokensOf(plan, done), bytes, models: [theta] });
  }
}

export async function trainAlone(world: World, observe: Observe): Promise<void> {
  const { plan } = world;
  const trainees = await createPeers(world);
  const models = trainees.map(({ head }) => head.local);
  for (const { round, steps, done } of roundsAndSteps(plan)) {
    for (const trainee of trainees) await trainee.train(steps, round);
    await observe({ steps: done, tokens: tokensOf(plan, done), bytes: 0, models });
  }
}

export interface Offer extends HonestOffer {
  readonly trainee: Trainee;
  /** What a liar made before it lied. */
  readonly honest?: EncodedDelta;
}

/** Whether an offer reaches the block of a height. */
function createFate({ disturbance, seed }: TrainingPlan): (offer: Offer, height: number) => boolean {
  const random = createRandom(`fate ${seed}`);
  switch (disturbance) {
    case 'dropped':
      return () => random.unit() >= dropProbability;
    case 'late':
      return ({ trainee, sequence, delta }, height) =>
        trainee.index > 0 || sequence % 2 === 0 || delta.baseHeight < height - 1;
    default:
      return () => true;
  }
}

/** The same mean, which the peers then need not compute one by one. */
function computed(mean: Mean, length: number): Mean {
  const delta = allOf(shardCount(length)).map((index) => {
    const shard = shardAt(index, length);
    const { indices, values } = decodePiece(pieceOf(mean, shard), shard.end - shard.start);
    return { indices: indices.slice(), values: values.slice() };
  });
  return { inputs: [{ delta, clip: 1, weight: 1 }], kappa: 0 };
}

/** Makes the block of an execution, and brings every peer there. Unlike `apply`, it lets a liar continue from its honest delta. */
export function makeBlock(
  world: World,
  trainees: readonly Trainee[],
  offers: readonly Offer[],
  execution: Execution,
): void {
  const { reader } = world;
  const { height } = execution;
  const blobs = new Map(offers.map(({ delta }) => [delta.blob, delta.bytes]));
  const [first] = trainees as [Trainee];
  const { inputs, mean, moments: heard, ...planned } = planBlock(first.head, reader, execution, blobs);
  const { update } = planned.step;
  const step = { ...planned.step, update: update && computed(update, first.head.parameters.length) };
  const position = { block: blockAt(height), height };
  const honestOf = new Map(offers.map(({ delta, honest }) => [delta.blob, honest]));
  for (const { index, head, moments } of trainees) {
    const self = peerOf(index);
    const own = inputs
      .filter(({ author }) => author === self)
      .map(({ blob, clip, delta: decoded }) => {
        const honest = honestOf.get(blob);
        return honest
          ? {
              blob: honest.blob,
              clip: 1,
              decoded: reader.read(honest.blob, honest.bytes, self, honest.base),
            }
          : { blob, clip, decoded };
      });
    applyBlock(head, { position, step, own, mean: head.shift && mean });
    settleBlock(head, position.block);
    moments?.hear(height, heard);
  }
}

/** Inner steps of a peer in a round, and how many it must have taken before its first delta. */
function paceOf({ disturbance, roundSteps }: TrainingPlan, rounds: number) {
  const half = Math.floor(rounds / 2);
  return (index: number, round: number, steps: number): { steps: number; due: number } => {
    if (index === 0 && disturbance === 'slow') {
      const before = Math.floor(round * roundSteps * slowShare);
      return { steps: Math.floor((round + 1) * roundSteps * slowShare) - before, due: roundSteps };
    }
    if (index === 0 && disturbance === 'joins') {
      const isWarm = round >= half + warmupRounds;
      return { steps: round < half ? 0 : steps, due: isWarm ? 1 : Number.POSITIVE_INFINITY };
    }
    return { steps, due: 1 };
  };
}

/** What a peer sends for a delta: the blob, its announcement, and what frames both. */
function wireBytesOf({ setting }: World, index: number, delta: EncodedDelta): number {
  const { length: blobBytes } = delta.bytes;
  return (
    blobBytes + announcementBytes(digestOfCid(runIdOf(setting.run)), peerOf(index), { ...delta, blobBytes })
  );
}

/** Members that score, where the plan says so; liars praise each other and speak against all others. */
function scorersOf(world: World, trainees: readonly Trainee[]): readonly Scorer[] {
  const { plan } = world;
  if (!plan.scores) return [];
  const liars = new Set(
    trainees.filter(({ index }) => isLiar(plan, index)).map(({ index }) => peerOf(index)),
  );
  const lie = (deltas: readonly ScoredDelta[]): number[] =>
    deltas.map(({ author }) => (liars.has(author) ? 100 : -100));
  return trainees.map((trainee) =>
    createScorer(world, trainee, isLiar(plan, trainee.index) ? lie : undefined),
  );
}

/** The common model, or where parts are local, the common trunk with each peer's part. */
export function modelsOf({ delta: { localFrom } }: RunConfig, trainees: readonly Trainee[]): Float32Array[] {
  if (!localFrom) return trainees.slice(0, 1).map(({ head }) => head.parameters);
  return trainees.map(({ head }) => {
    const path = head.local.slice();
    path.set(head.parameters.subarray(0, localFrom));
    return path;
  });
}

export async function trainOurs(world: World, observe: Observe): Promise<void> {
  const { plan, setting } = world;
  const { lateHeights } = setting.run;
  const trainees = await createPeers(world);
  const scorers = scorersOf(world, trainees);
  const blobs = new Map<Cid, Uint8Array>();
  const reaches = createFate(plan);
  const paceAt = paceOf(plan, roundsOf(plan));
  const sequences = trainees.map(() => 0);
  let offers: Offer[] = [];
  let state = genesisState(setting.run);
  let bytes = 0;
  let tokens = 0;
  for (const { round, steps, done } of roundsAndSteps(plan)) {
    const height = round + 1;
    const overlap = Math.min(plan.overlapSteps, plan.roundSteps - 1);
    const made: Offer[] = [];
    for (const trainee of trainees) {
      const pace = paceAt(trainee.index, round, steps);
      const before = Math.max(0, round === 0 ? pace.steps : pace.steps - overlap);
      await trainee.train(before, round);
      const { counters, index } = trainee;
      if (counters.stepsSinceEncode >= pace.due) {
        const delta = await trainee.encode();
        const scores = scorers[index]?.take() ?? null;
        const testimony = { text: world.texts[index] as number, scores, results: null };
        made.push({ trainee, delta, sequence: sequences[index] as number, testimony });
        sequences[index] = (sequences[index] as number) + 1;
        bytes += wireBytesOf(world, index, delta) / trainees.length;
      }
      await trainee.train(Math.min(overlap, pace.steps), round);
      tokens += pace.steps * plan.batch * plan.context;
    }
    offers.push(...bend(world, made));
    const taken = offers.filter((offer) => reaches(offer, height));
    const decided = decide(setting.run, state, taken, height);
    makeBlock(world, trainees, taken, decided.execution);
    state = decided.state;
    for (const { delta } of taken) blobs.set(delta.blob, delta.bytes);
    for (const scorer of scorers) await scorer.settled(decided.execution, blobs);
    offers = offers.filter(({ delta }) => !taken.some((each) => each.delta === delta));
    for (const { trainee, delta } of offers)
      if (delta.baseHeight <= height - lateHeights) expire(trainee.head, delta.blob);
    offers = offers.filter(({ delta }) => delta.baseHeight > height - lateHeights);
    await observe({ steps: done, tokens, bytes, models: modelsOf(setting.run, trainees) });
  }
}

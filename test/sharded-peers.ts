/** Peers' parameters without a model, for tests over several shards. */
import assert from 'node:assert/strict';
import {
  type Cid,
  exampleRun,
  parseRunConfig,
  peerIdOf,
  type RunConfig,
  runDigest,
  runIdOf,
  type StatisticsLayer,
} from '@murmuration/base';
import {
  DeltaReader,
  deltaBytesMax,
  encodeTrained,
  type Head,
  holdParameters,
  type TrainingHead,
} from '@murmuration/delta';
import { sha256 } from '@murmuration/system';

const runId = runIdOf(parseRunConfig(exampleRun));

export function runOf(
  parameters: number,
  delta: { statistics?: StatisticsLayer[]; fragments?: number } = {},
): RunConfig {
  const run = parseRunConfig(exampleRun);
  const blobBytesMax = deltaBytesMax(parameters, run.delta, 0, 64);
  return { ...run, initial: { ...run.initial, parameters }, delta: { ...run.delta, blobBytesMax, ...delta } };
}

/** Values in (−1, 1) by xorshift: `createRandom` takes too long for millions. */
export function noise(length: number, seed: number): Float32Array {
  const values = new Float32Array(length);
  let state = 0x9e3779b9 * (seed + 1);
  for (let i = 0; i < length; i++) {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    values[i] = state / 2 ** 31;
  }
  return values;
}

/** Local steps: a direction that all authors share, noise, and one author who is far off. */
export function train(local: Float32Array, author: number): void {
  const [shared, own] = [noise(local.length, 100), noise(local.length, 100 + author)];
  const scale = author === 4 ? -0.08 : 0.01;
  for (let i = 0; i < local.length; i++) local[i] += scale * (shared[i] + own[i] / 2);
}

export function peerOver(run: RunConfig, head: Head, author: number) {
  const self = peerIdOf(new Uint8Array(32).fill(author));
  const reader = new DeltaReader({ run, runId }, { hash: sha256, random: () => 0 });
  const unused = (): never => assert.fail('blocks need no files');
  const files = { writeSnapshot: unused, readSnapshot: unused, writeFork: unused, readFork: unused };
  const kept = (run.delta.statistics ?? [])
    .flatMap(({ mean, variance, channels }) =>
      [mean, variance].map((start) => ({ start, end: start + channels })),
    )
    .sort((a, b) => a.start - b.start);
  const counters = { stepsSinceEncode: 0, lossSum: 0, fragment: 0, stepsWithoutNoise: 0 };
  return {
    parameters: holdParameters({ head: () => head, reader, files, onMoved() {}, save: unused }),
    encode() {
      counters.stepsSinceEncode = 1;
      const from = { run, runDigest: runDigest(runId), self, kept, k: run.delta.k, moments: undefined };
      return { ...encodeTrained(head as TrainingHead, counters, reader, from), author: self };
    },
  };
}

type Delta = ReturnType<ReturnType<typeof peerOver>['encode']>;

export const executionOf = (parent: Cid, height: number, deltas: readonly Delta[]) => ({
  execution: {
    parent,
    height,
    inputs: deltas.map(({ author, base, blob, norm }, index) => ({
      author,
      base,
      blob,
      norm,
      clip: 1 - index / 8,
      weight: 1 + index,
    })),
    kappa: 1,
    outerStep: 0.7,
  },
  blobs: new Map(deltas.map(({ blob, bytes }) => [blob, bytes])),
});

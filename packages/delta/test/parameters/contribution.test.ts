import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exampleRun, parseRunConfig, runDigest, runIdOf } from '@murmuration/base';
import { decodeDelta } from '@murmuration/delta';
import { sha256 } from '@murmuration/system';
import { encodeTrained } from '../../src/parameters/contribution.ts';
import { createHead } from '../../src/parameters/create-head.ts';
import { DeltaReader } from '../../src/parameters/delta-reader.ts';
import { expire } from '../../src/parameters/parameters.ts';
import { errors, genesis, peer } from './heads.ts';

const chunkLength = 4_096;
const chunks = 6;

/** The chunks that each of some deltas in three fragments speaks of, by a peer that moved some chunks. */
function chunksSaid(deltas: number, moved: readonly number[]): readonly (readonly number[])[] {
  const parameters = chunks * chunkLength;
  const run = parseRunConfig({
    ...exampleRun,
    initial: { ...exampleRun.initial, parameters },
    delta: { ...exampleRun.delta, fragments: 3 },
  });
  const digest = runDigest(runIdOf(run));
  const reader = new DeltaReader({ run, runId: runIdOf(run) }, { hash: sha256, random: () => 0 });
  const head = createHead(new Float32Array(parameters), new Float32Array(parameters), genesis, errors);
  for (const chunk of moved) head.local.fill(1, chunk * chunkLength, (chunk + 1) * chunkLength);
  const self = peer(1);
  const counters = { stepsSinceEncode: 0, lossSum: 0, fragment: 0, stepsWithoutNoise: 0 };
  return Array.from({ length: deltas }, () => {
    counters.stepsSinceEncode = 1;
    const delta = encodeTrained(head, counters, reader, {
      run,
      runDigest: digest,
      self,
      kept: [],
      k: run.delta.k,
      moments: undefined,
    });
    expire(head, delta.blob);
    const { indices } = decodeDelta(delta.bytes, { parameters }).delta;
    return [...new Set(Array.from(indices, (index) => Math.floor(index / chunkLength)))];
  });
}

test('as many deltas of a peer as there are fragments say every chunk', () => {
  const cycle = [
    [0, 3],
    [1, 4],
    [2, 5],
  ];
  assert.deepEqual(chunksSaid(6, [0, 1, 2, 3, 4, 5]), [...cycle, ...cycle]);
});

test('a fragment in which nothing moved leaves its turn to the next one', () => {
  assert.deepEqual(chunksSaid(3, [2, 4]), [[4], [2], [4]]);
});

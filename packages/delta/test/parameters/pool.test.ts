import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  digestOfCid,
  exampleRun,
  nameBlob,
  parseRunConfig,
  publicKeyOf,
  runDigest,
  runIdOf,
} from '@murmuration/base';
import { encodeDelta, shardLength } from '@murmuration/delta';
import { sha256 } from '@murmuration/system';
import { encodeTrained } from '../../src/parameters/contribution.ts';
import { createHead } from '../../src/parameters/create-head.ts';
import { DeltaReader } from '../../src/parameters/delta-reader.ts';
import { holdParameters, type ParameterFiles } from '../../src/parameters/hold-parameters.ts';
import { mergePool, type PooledDelta } from '../../src/parameters/pool/merge.ts';
import { poolWeights } from '../../src/parameters/pool/weights.ts';
import { close, genesis, peer } from './heads.ts';

/** A host that has trained its first coordinate by 1. */
function createHost(parameters = 4_096) {
  const run = parseRunConfig({
    ...exampleRun,
    protocol: 7,
    pools: { roundMs: 1_000, anonymousShare: 0.2 },
    initial: { ...exampleRun.initial, parameters },
    round: { ...exampleRun.round, steps: 4 },
    delta: { ...exampleRun.delta, moments: { values: 2, every: 4 } },
    aggregation: { ...exampleRun.aggregation, before: ['copies'] },
  });
  const digest = runDigest(runIdOf(run));
  const reader = new DeltaReader({ run, runId: runIdOf(run) }, { hash: sha256, random: () => 0 });
  const head = createHead(new Float32Array(parameters), new Float32Array(parameters), genesis, {
    feedback: 1,
    aheadAt: () => 0.5,
  });
  head.local[0] = -1;
  /** A delta with one value, at the last coordinate. */
  function offer(index: number, value: number, isInvited: boolean, moments?: Float32Array): PooledDelta {
    const author = peer(index);
    const header = { runDigest: digest, base: digestOfCid(genesis), author: publicKeyOf(author) };
    const bytes = encodeDelta(new Float32Array(parameters).fill(value, -1), header, run.delta, moments);
    return {
      author,
      base: genesis,
      blob: nameBlob(bytes).cid,
      bytes,
      norm: 1,
      steps: 1e9,
      tokens: 1e9,
      isInvited,
    };
  }
  const encode = (steps: number) =>
    encodeTrained(head, { stepsSinceEncode: steps, lossSum: 0, fragment: 0, stepsWithoutNoise: 0 }, reader, {
      run,
      runDigest: digest,
      self: peer(1),
      kept: [],
      k: run.delta.k,
      moments: undefined,
    });
  const lastToFirst = (): string => ((head.local.at(-1) as number) / (head.local[0] as number)).toFixed(3);
  return { head, reader, offer, encode, lastToFirst };
}

test('poolWeights counts steps by their root, an author once, and anonymous ones up to their share', () => {
  const claim = (index: number, steps: number, isInvited: boolean) => ({
    author: peer(index),
    steps,
    isInvited,
  });
  const claims = [
    claim(1, 1, true),
    claim(2, 99, true),
    claim(2, 4, true),
    claim(3, 4, false),
    claim(4, 99, false),
  ];
  const { own, weights } = poolWeights(claims, 0.2, 4);
  close(Float32Array.of(own, ...weights), Float32Array.of(0.32, 0.16, 0.16, 0.16, 0.1, 0.1));
});

test('mergePool keeps anonymous colluders to their share of the norm, across shards', () => {
  const { head, reader, offer, lastToFirst } = createHost(shardLength + 4_096);
  mergePool(
    head,
    [],
    reader,
    [2, 3, 4].map((index) => offer(index, 3e38, false)),
  );
  assert.equal(lastToFirst(), '0.250');
});

test('mergePool clips an invited delta, and leaves kept ranges alone', () => {
  for (const [value, kept, ratio] of [
    [2, [], '2.000'],
    [1e30, [], '8.000'],
    [2, [{ start: 4_000, end: 4_096 }], '0.000'],
  ] as const) {
    const { head, reader, offer, lastToFirst } = createHost();
    mergePool(head, kept, reader, [offer(2, value, true)]);
    assert.equal(lastToFirst(), ratio);
  }
});

test('mergePool averages second moments, of which nobody has more than the host', () => {
  const { head, reader, offer } = createHost();
  const pool = [offer(2, 1, false, Float32Array.of(0, 1_024)), offer(3, 1, false)];
  close(mergePool(head, [], reader, pool, Float32Array.of(1, 0)) as Float32Array, Float32Array.of(0.9, 0.1));
});

test('a merged and scored delta makes no copy of a member’s', () => {
  const { head, reader, offer } = createHost();
  const [pooled, member] = [{ ...offer(2, 1, true), height: 1, measure: 'effect' }, offer(3, 1, true)];
  mergePool(head, [], reader, [pooled]);
  reader.score([pooled], new Map([[pooled.blob, pooled.bytes]]), head.local);
  assert.deepEqual(reader.validate(member.bytes, member), { valid: true });
});

test('one step is scaled to a round’s, and not again after its delta has expired', () => {
  const { head, reader, encode } = createHost();
  const { blob, norm } = encode(1);
  const ignore = (): void => undefined;
  holdParameters({
    head: () => head,
    reader,
    files: {} as ParameterFiles,
    onMoved: ignore,
    save: ignore,
  }).expire(blob);
  assert.deepEqual([norm, encode(1).norm], [4, 4]);
});

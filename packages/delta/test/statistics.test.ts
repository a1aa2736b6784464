import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aggregationRules } from '@murmuration/base';
import { averageStatistics } from '../src/average-statistics.ts';
import { decodeDelta, deltaAuthor, deltaBytesMax, encodeDelta } from '../src/index.ts';

const layers = [{ mean: 1, variance: 2, channels: 1 }];
const header = {
  runDigest: new Uint8Array(32),
  base: new Uint8Array(32),
  author: new Uint8Array(32).fill(7),
};
const settings = { k: 64, bits: 1 } as const;
const limits = { parameters: 3, moments: 8, statistics: layers };

const encode = (statistics: readonly number[], moments = 0): Uint8Array =>
  encodeDelta(
    Float32Array.of(1, 0, 0),
    header,
    settings,
    new Float32Array(moments),
    Float32Array.from(statistics),
  );

/** One channel: `[mean, variance]` of each peer, or `[]`, all of equal weight. */
const average = (
  sent: readonly (readonly number[])[],
  choice: Partial<Parameters<typeof averageStatistics>[3]> = {},
  current: readonly number[] = [0, 1],
): number[] => [
  ...averageStatistics(
    Float32Array.from(current),
    sent.map((values) => ({ statistics: Float32Array.from(values), weight: 5 })),
    layers,
    { outerStep: 1, ...choice },
  ),
];

test('a delta carries statistics exactly, with or without moments of the same size', () => {
  for (const statistics of [[], [-62.7, 1e-30]])
    for (const moments of [0, 8]) {
      const bytes = encode(statistics, moments);
      const decoded = decodeDelta(bytes, limits);
      assert.deepEqual(
        [decoded.statistics, decoded.moments.length],
        [Float32Array.from(statistics), moments],
      );
      assert.ok(bytes.length <= deltaBytesMax(3, settings, moments, statistics.length));
      assert.deepEqual(deltaAuthor(bytes), header.author);
    }
});

test('statistics change the version to 2, and follow the bytes of version 1 as little-endian float32', () => {
  assert.deepEqual([...encode([-2, 1])], [...encode([]).with(2, 2), 0, 0, 0, 0xc0, 0, 0, 0x80, 0x3f]);
});

test('decodeDelta refuses invalid statistics, and any in a run that shares none', () => {
  for (const statistics of [
    [Number.NaN, 1],
    [0, Number.NaN],
    [0, Number.POSITIVE_INFINITY],
    [0, -1e-30],
  ])
    assert.throws(() => decodeDelta(encode(statistics), limits), { code: 'not-finite' });
  assert.throws(() => decodeDelta(encode([0, 1]), { parameters: 3 }), { code: 'unknown-version' });
  const bytes = encode([0, 1]);
  for (let length = 0; length < bytes.length; length++)
    assert.throws(() => decodeDelta(bytes.subarray(0, length), limits), { name: 'DeltaError' });
});

test('R129 statistics are the weighted mean, however far from the current ones', () => {
  assert.deepEqual(average([[1e6, 1e8]]), [1e6, 1e8]);
  assert.deepEqual(
    average([
      [50, 100],
      [70, 300],
    ]),
    [60, 200],
  );
  assert.deepEqual(
    average([
      [0, 0],
      [0.5, 0.25],
    ]),
    [0.25, 0.125],
  );
  const inputs = [3, 1].map((weight) => ({ weight, statistics: Float32Array.of(weight, weight) }));
  assert.deepEqual(
    [...averageStatistics(Float32Array.of(0, 1), inputs, layers, { outerStep: 1 })],
    [2.5, 2.5],
  );
});

test('R129 absent members and peers that send none count for the current statistics', () => {
  assert.deepEqual(average([[70, 300], []], {}, [50, 100]), [60, 200]);
  assert.deepEqual(average([[70, 300]], { outerStep: 0.5 }, [50, 100]), [60, 200]);
  assert.deepEqual(average([[70, 300]], { outerStep: 4 }, [50, 100]), [70, 300]);
});

test('R129 with the mean, an outlier counts as three standard deviations', () => {
  for (const sign of [1, -1]) {
    const outlier = [sign * 3e38, 3e38];
    assert.deepEqual(average([[60, 100], [60, 100], [60, 100], outlier]), [60 + sign * 7.5, 300]);
    assert.deepEqual(average([outlier], { outerStep: 0.25 }, [60, 100]), [60 + sign * 7.5, 300]);
  }
  assert.deepEqual(
    average([
      [60, 100],
      [3e38, 3e38],
    ]),
    [75, 500],
  );
});

test('R129 with a robust rule, a quarter of the weight cannot leave the range of the others', () => {
  const robust = aggregationRules.filter((rule) => rule !== 'mean').map((rule) => ({ rule }));
  for (const choice of [...robust, { before: ['copies'] } as const]) {
    const honest = [
      [58, 90],
      [60, 100],
      [62, 110],
    ];
    assert.deepEqual(average([...honest, [3e38, 3e38]], choice), [61, 105]);
    assert.deepEqual(average([...honest, [-3e38, 0]], choice), [59, 95]);
  }
});

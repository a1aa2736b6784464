import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aggregationRules, createRandom } from '@murmuration/base';
import {
  type AggregationChoice,
  aggregate,
  decodeDelta,
  decodeShard,
  deltaAuthor,
  deltaBytesMax,
  deltaNorm,
  encodeDelta,
  encodeShard,
  indexDelta,
  innerProducts,
  joinShards,
  type SparseDelta,
  shardCount,
  shardLength,
} from '../src/index.ts';
import { createSparseScratch } from '../src/roomy-sparse.ts';
import { hear } from '../src/rules/hear.ts';
import { fixtureStatistics, header, heavyTailed } from './vectors.ts';

const settings = { k: 8, bits: 2 } as const;
const length = 2 * shardLength + 5_000;
const common = heavyTailed(length, createRandom('shards'));

/** Deltas that overlap. One is a copy, one is opposite and long, and one has an empty shard. */
const encoded = [1, 1, -30, 2, 0.5].map((factor, peer) => {
  const vector = common.map((value, i) => (peer > 1 && i % (peer + 1) === 0 ? 0 : factor * value));
  if (peer === 4) vector.fill(0, shardLength, 2 * shardLength);
  return encodeDelta(vector, header, settings);
});
const inputs = encoded.map((bytes, peer) => ({
  indexed: indexDelta(bytes, { parameters: length }),
  delta: decodeDelta(bytes, { parameters: length }).delta,
  weight: 3 + peer,
  clip: 1 - peer / 10,
}));
const shards = [0, 1, 2];

const joined = (parts: readonly SparseDelta[]): SparseDelta => ({
  length: parts.reduce((sum, part) => sum + part.length, 0),
  indices: Uint32Array.from(
    parts.flatMap(({ indices }, shard) => [...indices].map((index) => shard * shardLength + index)),
  ),
  values: Float32Array.from(parts.flatMap(({ values }) => [...values])),
});

function productsByShard(): Float64Array[] {
  let products: Float64Array[] | undefined;
  for (const shard of shards)
    products = innerProducts(
      inputs.map(({ indexed }) => decodeShard(indexed, shard)),
      products,
    );
  return products as Float64Array[];
}

test('indexDelta has the count and the norm of the decoded delta, and keeps the bytes', () => {
  for (const [peer, { indexed, delta }] of inputs.entries()) {
    assert.equal(indexed.count, delta.indices.length);
    assert.equal(indexed.norm, deltaNorm(delta));
    assert.equal(indexed.bytes, encoded[peer]);
    assert.ok(delta.indices.every((index) => common[index] !== 0));
  }
});

test('encodeShard and decodeShard work on shared memory and on structured clones', () => {
  const vector = new Float32Array(new SharedArrayBuffer(4 * length));
  vector.set(common);
  const parts = shards
    .map((shard) => shard * shardLength)
    .map((start) => encodeShard(vector.subarray(start, start + shardLength), settings, start));
  const made = joinShards(structuredClone(parts), length, header, settings);
  assert.deepEqual(made, encoded[0]);
  const bytes = new Uint8Array(new SharedArrayBuffer(made.length + 3), 3);
  bytes.set(made);
  const indexed = structuredClone(indexDelta(bytes, { parameters: length }));
  assert.deepEqual(joined(shards.map((shard) => decodeShard(indexed, shard))), inputs[0]?.delta);
});

test('encodeShard names the chunk that is not finite, and joinShards refuses zeros and missing shards', () => {
  const values = new Float32Array(10_000);
  const empty = encodeShard(values, settings, 0);
  assert.throws(() => joinShards([empty], 10_000, header, settings), { code: 'zero' });
  assert.throws(() => joinShards([empty], length, header, settings), { code: 'bad-input' });
  assert.throws(() => encodeShard(common, settings, 0), { code: 'bad-input' });
  values[5_000] = Number.NaN;
  assert.throws(
    () => encodeShard(values, settings, 2 ** 33),
    /values 8589938688 to 8589942783 are not all finite/,
  );
});

test('innerProducts continued shard by shard has the bits of the whole', () => {
  assert.deepEqual(productsByShard(), innerProducts(inputs.map(({ delta }) => delta)));
});

test('results in a scratch equal the others, and last until it is cleared', () => {
  const scratch = createSparseScratch();
  for (const shard of [2, 0, 1]) {
    const [kept, fresh] = [scratch, undefined].map((place) => {
      const decoded = inputs.map((input) => ({ ...input, delta: decodeShard(input.indexed, shard, place) }));
      const rule = { kappa: 1, length: Math.min(shardLength, length - shard * shardLength) };
      return [aggregate(decoded, rule, place), ...decoded.map(({ delta }) => delta)];
    });
    assert.deepEqual(kept, fresh);
    scratch.clear();
  }
});

test('aggregate and innerProducts take many dense deltas, and coordinates up to 2³²', () => {
  const count = 300_000;
  const indices = Uint32Array.from({ length: count }, (_, i) => 2 ** 32 - count + i);
  const deltas = [1, 2, 6].map((value) => ({
    length: 2 ** 32,
    indices,
    values: new Float32Array(count).fill(value),
  }));
  const update = aggregate(
    deltas.map((delta) => ({ delta, clip: 1, weight: 1 })),
    { kappa: 0, length: 2 ** 32 },
  );
  assert.deepEqual(update, { length: 2 ** 32, indices, values: new Float32Array(count).fill(3) });
  assert.deepEqual(innerProducts(deltas)[1], Float64Array.of(2 * count, 4 * count, 12 * count));
});

test('the mean of each shard with the weights of hear has the bits of every rule', () => {
  const preparations: AggregationChoice['before'][] = [
    [],
    ['copies', 'opposites'],
    ['buckets', 'neighbours'],
  ];
  for (const rule of aggregationRules)
    for (const before of preparations) {
      const choice = { rule, before, parent: 'parent' };
      let calls = 0;
      const heard = hear(
        inputs.map(({ indexed, weight, clip }) => ({ indexed, weight, clip })),
        choice,
        () => {
          calls++;
          return productsByShard();
        },
      );
      assert.equal(calls, rule === 'mean' && before?.length === 0 ? 0 : 1);
      const parts = shards.map((shard) =>
        aggregate(
          heard.map((input) => ({ ...input, delta: decodeShard(input.indexed, shard) })),
          {
            rule: 'mean',
            kappa: 1,
            length: Math.min(shardLength, length - shard * shardLength),
          },
        ),
      );
      assert.deepEqual(
        joined(parts),
        aggregate(inputs, { ...choice, kappa: 1, length }),
        `${rule} ${before}`,
      );
    }
});

test('a delta of 100 billion parameters has version 3, and its last shard decodes', () => {
  const parameters = 100e9;
  const last = shardCount(parameters) - 1;
  const tail = common.subarray(0, parameters - last * shardLength);
  const parts = new Array(last).fill(encodeShard(new Float32Array(shardLength), settings, 0));
  const bytes = joinShards([...parts, encodeShard(tail, settings, 0)], parameters, header, settings);
  assert.equal(bytes[2], 3);
  assert.deepEqual(deltaAuthor(bytes), header.author);
  assert.ok(bytes.length <= deltaBytesMax(parameters, settings));
  const indexed = indexDelta(bytes, { parameters, expected: header });
  const alone = decodeDelta(encodeDelta(tail, header, settings), { parameters: tail.length }).delta;
  assert.deepEqual(decodeShard(indexed, last), alone);
  assert.equal(decodeShard(indexed, last - 1).indices.length, 0);
  assert.equal(indexed.norm, deltaNorm(alone));
  assert.throws(() => indexDelta(bytes, { parameters: parameters - 2 ** 32 }), { code: 'wrong-parameters' });
  assert.throws(() => indexDelta(bytes, { parameters: parameters % 2 ** 32 }), { code: 'unknown-version' });
});

test('the header grows at 2³² parameters, with and without running statistics', () => {
  const empty = encodeShard(new Float32Array(shardLength), settings, 0);
  const first = encodeShard(common.subarray(0, shardLength), settings, 0);
  const parts = [first, ...new Array(4_095).fill(empty)];
  const { layers, values } = fixtureStatistics;
  for (const [parameters, version, headerLength] of [
    [2 ** 32 - 1, 1, 106],
    [2 ** 32, 3, 110],
  ] as const) {
    assert.equal(joinShards(parts, parameters, header, settings)[2], version);
    const bytes = joinShards(parts, parameters, header, settings, undefined, values);
    assert.equal(bytes[2], version + 1);
    const indexed = indexDelta(bytes, { parameters, statistics: layers });
    assert.equal(indexed.offsets[0], 8 * headerLength);
    assert.deepEqual(indexed.statistics, values);
    assert.throws(() => indexDelta(bytes, { parameters }), { code: 'unknown-version' });
  }
});

test('decodeShard reads beyond bit 2³²', () => {
  const { indexed } = inputs[0] as (typeof inputs)[0];
  const skipped = 2 ** 29;
  const bytes = new Uint8Array(skipped + indexed.bytes.length);
  bytes.set(indexed.bytes, skipped);
  const moved = { ...indexed, bytes, offsets: indexed.offsets.map((offset) => offset + 8 * skipped) };
  for (const shard of shards) assert.deepEqual(decodeShard(moved, shard), decodeShard(indexed, shard));
});

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { aggregationRules, createRandom, preparations, type Random } from '@murmuration/base';
import { fc } from '../../../../test/properties.ts';
import { aggregate, denseOf, innerProducts, type SparseDelta } from '../../src/index.ts';
import type { AggregationRule, WeightedDelta } from '../../src/rules/aggregator.ts';
import { hear } from '../../src/rules/hear.ts';

const length = 600;
const robust = aggregationRules.filter((rule) => rule !== 'mean');

const fullDelta = (values: Float32Array): SparseDelta => ({
  length: values.length,
  indices: Uint32Array.from(values.keys()),
  values,
});

/** Honest ones are spread around one point, all coordinates said. */
function honestDeltas(count: number, random: Random, spread = 0.5): Float32Array[] {
  const middle = Float32Array.from({ length }, () => random.unit() - 0.5);
  return Array.from({ length: count }, () => middle.map((value) => value + spread * (random.unit() - 0.5)));
}

const equalInputs = (vectors: readonly Float32Array[]): WeightedDelta[] =>
  vectors.map((values) => ({ delta: fullDelta(values), clip: 1, weight: 1 }));

function distance(a: Float32Array, b: Float32Array): number {
  return Math.sqrt(a.reduce((sum, value, at) => sum + (value - (b[at] as number)) ** 2, 0));
}

const changeOf = (vectors: readonly Float32Array[], rule: Partial<AggregationRule>): Float32Array =>
  denseOf(aggregate(equalInputs(vectors), { kappa: 0, length, ...rule }));

/** What liars may say of what honest ones say. */
const lies: Readonly<Record<string, (mean: Float32Array, random: Random) => Float32Array>> = {
  'the opposite': (mean) => mean.map((value) => -value),
  'a thousand times the opposite': (mean) => mean.map((value) => -1_000 * value),
  noise: (mean, random) => mean.map(() => 10 * (random.unit() - 0.5)),
  'the largest values': (mean) => mean.map(() => 3e38),
};

for (const rule of robust)
  describe(`the rule ${rule}`, () => {
    const deltas = honestDeltas(9, createRandom(rule));
    const mean = changeOf(deltas, { rule: 'mean' });
    const usual = Math.max(...deltas.map((delta) => distance(delta, mean)));

    for (const [what, lie] of Object.entries(lies))
      test(`stays near what nine honest ones mean while three say ${what}`, () => {
        const random = createRandom(what);
        const change = changeOf([...deltas, ...[1, 2, 3].map(() => lie(mean, random))], { rule });
        const off = distance(change, mean);
        const bound = rule === 'clipped-mean' ? 3 * usual : 1.1 * usual;
        assert.ok(off <= bound, `got ${off}, honest ones are up to ${usual} off`);
      });

    test('gives the same bits for the same inputs, whatever goes before it', () => {
      const inputs = equalInputs(deltas);
      const settings = { rule, kappa: 1, length, before: preparations, parent: 'block' };
      assert.deepEqual(aggregate(inputs, settings), aggregate(structuredClone(inputs), settings));
    });

    test('makes finite values of any weights, clips and mixtures', async () => {
      const any = fc.record({
        seed: fc.string(),
        count: fc.integer({ min: 1, max: 9 }),
        mixed: fc.subarray([...preparations]),
        liars: fc.double({ min: 0, max: 0.49, noNaN: true }),
      });
      await fc.assert(
        fc.property(any, ({ seed, count, mixed, liars }) => {
          const random = createRandom(seed);
          const inputs = honestDeltas(count, random, 4).map((values) => ({
            delta: fullDelta(values),
            clip: random.unit() || 1,
            weight: random.unit() + 0.01,
          }));
          const { indices, values } = aggregate(inputs, {
            ...{ rule, kappa: 1, length },
            ...{ before: mixed, liars, parent: seed },
          });
          assert.equal(indices.length, length);
          assert.ok(values.every(Number.isFinite));
        }),
        { numRuns: 40 },
      );
    });
  });

describe('the rules of peers whose deltas do not overlap', () => {
  const apart = Array.from({ length: 8 }, (_, which) => ({
    delta: {
      length,
      indices: Uint32Array.from({ length: 50 }, (_, at) => 50 * which + at),
      values: new Float32Array(50).fill(which % 2 === 0 ? 1 : -1),
    },
    clip: 1,
    weight: 1,
  }));

  for (const rule of ['clipped-mean', 'centered-clip', 'geometric-median'] as const)
    test(`${rule} takes nothing from them`, () => {
      const settings = { kappa: 1, length };
      const { values } = aggregate(apart, { ...settings, rule });
      const expected = aggregate(apart, { ...settings, rule: 'mean' }).values;
      values.forEach((value, at) => {
        assert.ok(Math.abs(value - (expected[at] as number)) < 1e-6);
      });
    });

  test('copies have one voice together', () => {
    const [first, ...others] = apart as [WeightedDelta, ...WeightedDelta[]];
    const settings = { rule: 'mean', kappa: 1, length } as const;
    const copied = aggregate([first, first, first, ...others], {
      ...{ ...settings, before: ['copies'] },
      liars: 0.4,
    });
    const alone = aggregate(apart, settings);
    // Three thirds of a voice, of nine voices in the divisor's root of squares: 7 + 3 / 9.
    const factor = Math.sqrt(8 / (7 + 1 / 3));
    alone.values.forEach((value, at) => {
      assert.ok(Math.abs((copied.values[at] as number) - factor * value) < 1e-6);
    });
  });
});

test('copies count no more with a little noise', () => {
  const random = createRandom('copies');
  const [copied, ...others] = Array.from({ length: 8 }, () =>
    Float32Array.from({ length }, () => random.unit() - 0.5),
  ) as [Float32Array, ...Float32Array[]];
  const nearly = copied.map((value) => value + 0.2 * (random.unit() - 0.5));
  const settings = { rule: 'mean', before: ['copies'], liars: 0.25 } as const;
  const off = distance(
    changeOf([...others, copied, nearly], settings),
    changeOf([...others, copied], settings),
  );
  const counted = distance(
    changeOf([...others, copied, nearly], { rule: 'mean' }),
    changeOf([...others, copied], {}),
  );
  assert.ok(off < counted / 5, `${off} and ${counted}`);
});

test('copies leave many that say the same more voices than liars', () => {
  const says = (value: number): Float32Array => new Float32Array(length).fill(value);
  const settings = { rule: 'mean', before: ['copies'], liars: 0.25 } as const;
  // Six of eight: three voices against one.
  assert.equal(changeOf([1, 1, 1, 1, 1, 1, -1, -1].map(says), settings)[0], 0.5);
});

test('opposites leave out who says the opposite of the others, and nobody else', () => {
  const deltas = honestDeltas(6, createRandom('opposites'));
  const mean = changeOf(deltas, { rule: 'mean' });
  const settings = { rule: 'mean', before: ['opposites'] } as const;
  assert.deepEqual(changeOf(deltas, settings), mean);
  const opposite = mean.map((value) => -value);
  assert.deepEqual(changeOf([...deltas, opposite, opposite], settings), mean);
});

test('hear says whose deltas count and how much, and the mean of that is what aggregate makes', () => {
  const deltas = honestDeltas(6, createRandom('heard'));
  const loud = (deltas[0] as Float32Array).map((value) => -50 * value);
  const inputs = equalInputs([...deltas, loud]).map((input, author) => ({ ...input, author }));
  const rule = { rule: 'clipped-mean', before: ['opposites'] } as const;
  const products = (): Float64Array[] => innerProducts(inputs.map(({ delta }) => delta));
  const heard = hear(inputs, rule, products);
  assert.deepEqual(
    heard.map(({ author }) => author),
    [0, 1, 2, 3, 4, 5],
  );
  const settings = { kappa: 1, length };
  assert.deepEqual(aggregate(heard, settings), aggregate(inputs, { ...settings, ...rule }));
  assert.equal(hear(inputs, { rule: 'mean' }, products), inputs);
});

test('opposites leave out no more than may lie', () => {
  const says = (value: number): Float32Array => new Float32Array(length).fill(value);
  const all = [3, 3, 3, 3, 3, -1, -1, -1].map(says);
  const settings = { rule: 'mean', before: ['opposites'] } as const;
  assert.equal(changeOf(all, { ...settings, liars: 0.25 })[0], Math.fround(14 / 6));
  assert.equal(changeOf(all, { ...settings, liars: 0.4 })[0], 3);
});

test('buckets differ from block to block, and hold every delta once', () => {
  const deltas = honestDeltas(8, createRandom('buckets'));
  const settings = { rule: 'mean', before: ['buckets'] } as const;
  const mean = changeOf(deltas, { rule: 'mean' });
  assert.ok(distance(changeOf(deltas, { ...settings, parent: 'a' }), mean) < 1e-4);
  const krum = { rule: 'krum', before: ['buckets'] } as const;
  assert.notDeepEqual(changeOf(deltas, { ...krum, parent: 'a' }), changeOf(deltas, { ...krum, parent: 'b' }));
});

test('neighbours bring a little that all honest ones say nearer to their mean', () => {
  const random = createRandom('neighbours');
  const deltas = honestDeltas(9, random, 2);
  const mean = changeOf(deltas, { rule: 'mean' });
  const all = [...deltas, ...[1, 2, 3].map(() => mean.map((value) => -value))];
  const off = (mixed: readonly 'neighbours'[]): number =>
    distance(changeOf(all, { rule: 'krum', before: [...mixed] }), mean);
  assert.ok(off(['neighbours']) < off([]) / 2, `${off(['neighbours'])} and ${off([])}`);
});

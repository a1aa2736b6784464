import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { classSumsIn, discriminantsOf } from '@murmuration/delta';
import { fc } from '../../../../test/properties.ts';
import { faintClassCount } from '../../src/probe/faint-classes.ts';
import { noisySums } from '../../src/probe/noisy-sums.ts';
import { finish } from '../../src/probe/records.ts';
import { noisyCurve } from '../../src/probe/validation.ts';

const shape = { classes: 5, width: 6, radius: 20, offset: 1, weight: 0, bias: 0, adapters: [], state: 0 };

function gaussianOf(seed: string): () => number {
  const random = createRandom(seed);
  return () => Math.sqrt(-2 * Math.log(1 - random.unit())) * Math.cos(2 * Math.PI * random.unit());
}

/** Far from the origin, as pretrained features are. Classes 3 and 4 are absent. */
function recordsOf(count: number, seed = 'records') {
  const gaussian = gaussianOf(seed);
  return Array.from({ length: count }, (_, row) => ({
    features: Float32Array.from(
      { length: shape.width },
      (_, at) => 5 + (at === row % 3 ? 1 : 0) + 0.3 * gaussian(),
    ),
    labels: [row % 3],
    weight: 1,
  }));
}

function seededNoise(multiplier: number, onRelease = (_exact, _noisy, _deviation) => undefined) {
  const gaussian = gaussianOf('noise');
  return {
    multiplier,
    addNoise(values: Float32Array, _, deviation: number) {
      const exact = values.slice();
      for (const at of values.keys()) values[at] += deviation * gaussian();
      onRelease(exact, values.slice(), deviation);
    },
  };
}

/**
 * Runs a mechanism on two data sets, and gives the second the noisy results of the first. Returns the squared distance of
 * their statistics in deviations, which for a Gaussian mechanism is at most 1 ÷ multiplier².
 */
async function privacyCost(mechanism, records, others, multiplier: number): Promise<number> {
  const releases = [];
  const result = await mechanism(
    records,
    seededNoise(multiplier, (...release) => void releases.push(release)),
  );
  let cost = 0;
  function addNoise(values: Float32Array, _, deviation: number) {
    const [exact, noisy, earlier] = releases.shift();
    assert.equal(deviation, earlier);
    for (const [at, value] of values.entries()) cost += ((value - exact[at]) / deviation) ** 2;
    values.set(noisy);
  }
  assert.deepEqual(
    await mechanism(others, { multiplier, addNoise }),
    result,
    'only noisy values may decide the result',
  );
  return cost;
}

const featuresWithin = (min: number, max: number) =>
  fc.array(fc.integer({ min, max }), { minLength: 6, maxLength: 6 });

const anyUnit = (labelsMax: number) =>
  fc
    .array(
      fc.record({
        features: fc.oneof(featuresWithin(-1_000, 1_000), featuresWithin(4, 7)),
        labels: fc.uniqueArray(fc.nat(4), { minLength: labelsMax > 1 ? 0 : 1, maxLength: labelsMax }),
      }),
      { minLength: 1, maxLength: 4 },
    )
    .map((rows) =>
      rows.map((row) => ({ ...row, features: Float32Array.from(row.features), weight: 1 / rows.length })),
    );

for (const multiple of [undefined, true] as const)
  test(`one more unit costs the sums and the curve one Gaussian mechanism each, with ${multiple ? 'several labels' : 'one label'}`, async () => {
    const probe = { ...shape, multiple };
    const records = recordsOf(240);
    const sums = (all, noise) => finish(noisySums(all, probe, noise));
    const head = discriminantsOf(classSumsIn(await sums(records, seededNoise(0.2)), probe), probe);
    for (const mechanism of [sums, (all, noise) => noisyCurve(all, head, probe, noise)]) {
      let most = 0;
      await fc.assert(
        fc.property(anyUnit(multiple ? 5 : 1), fc.constantFrom(0.7, 4), async (unit, multiplier) => {
          const cost = await privacyCost(mechanism, records, [...records, ...unit], multiplier);
          most = Math.max(most, cost * multiplier ** 2);
          assert.ok(most < 1.002, `${most} of the budget`);
        }),
        { numRuns: 80 },
      );
      assert.ok(most > 0.6, `the audit reached only ${most} of the budget`);
    }
  });

test('noisy sums give the class means, and leave out the classes that the site lacks', async () => {
  const { counts, sums } = classSumsIn(
    await finish(noisySums(recordsOf(900), shape, seededNoise(0.66))),
    shape,
  );
  assert.deepEqual(
    [...counts].map((count) => Math.round(count / 30)),
    [10, 10, 10, 0, 0],
  );
  for (const label of [0, 1, 2]) {
    const mean = [...sums[label]].map((sum) => shape.offset + sum / counts[label]);
    assert.ok(
      mean.every((value, at) => Math.abs(value - (at === label ? 6 : 5)) < 0.2),
      `${mean}`,
    );
  }
});

test('a site with a handful of records sends no class', async () => {
  const { counts, sums } = classSumsIn(await finish(noisySums(recordsOf(6), shape, seededNoise(4))), shape);
  assert.deepEqual([Math.max(...counts), Math.hypot(...sums.flatMap((sum) => [...sum]))], [0, 0]);
});

test('classes count as faint where they are absent, or do not differ beyond the noise', async () => {
  const faintIn = async (records) =>
    faintClassCount(classSumsIn(await finish(noisySums(records, shape, seededNoise(1))), shape), shape);
  assert.equal(await faintIn(recordsOf(600)), 2);
  const alike = recordsOf(600).map((record, row, all) => ({
    ...record,
    features: all[Math.floor(row / 3)].features,
  }));
  assert.equal(await faintIn(alike), 5);
});

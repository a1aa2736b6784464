import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createInput, type Inputs, type InputValues } from '@murmuration/datasets';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { createGivenSamples } from '../../src/trainer/given-samples.ts';

test('GivenSamples writes the micro-batches of each step in their order, and no file above 256 MiB', async (t) => {
  const file = join(temporaryFolder(t), 'samples');
  const inputs = { x: createInput('float32', [2, 3]), label: createInput('int64', [2]) };
  const samples = createGivenSamples({ file, inputs, accumulate: 2 });
  let given = 0;
  const fill = (next: Inputs): void => {
    const { x, label } = next as Record<'x' | 'label', InputValues>;
    (x.data as Float32Array).fill(given);
    (label.data as BigInt64Array).fill(BigInt(given++));
  };
  const place = await samples.give({ position: 0, fill }, 3);
  assert.deepEqual(place.inputs, [
    { name: 'x', type: 'float32', shape: [3, 2, 2, 3], offset: 0 },
    { name: 'label', type: 'int64', shape: [3, 2, 2], offset: 144 },
  ]);
  const bytes = new Uint8Array(readFileSync(file)).buffer;
  const batches = [0, 1, 2, 3, 4, 5];
  assert.deepEqual(
    [...new Float32Array(bytes, 0, 36)],
    batches.flatMap((batch) => Array.from({ length: 6 }, () => batch)),
  );
  assert.deepEqual(
    [...new BigInt64Array(bytes, 144)],
    batches.flatMap((batch) => [BigInt(batch), BigInt(batch)]),
  );
  assert.equal(samples.stepsMax, Math.floor(2 ** 28 / 80));
  const large = { pixels: createInput('uint8', [2 ** 20, 100]) };
  assert.equal(createGivenSamples({ file, inputs: large, accumulate: 4 }).stepsMax, 1);
});

test('GivenSamples credits no padding to a trainer that counts whole rows', async (t) => {
  const inputs = { tokens: createInput('int64', [1, 16]), targets: createInput('int64', [1, 16]) };
  const file = join(temporaryFolder(t), 'samples');
  const samples = createGivenSamples({ file, inputs, accumulate: 2, ignored: -100 });
  let length = 0;
  const fill = ({ targets }: Inputs): void => {
    ((targets as InputValues).data as BigInt64Array).fill(-100n)[length++] = 7n;
  };
  const credited = (steps: number, skipped = 0, tokens = 32 * steps): number =>
    samples.unpadded({ steps, skipped, tokens }).tokens;
  assert.deepEqual((await samples.give({ position: 0, fill }, 3)).inputs[0]?.shape, [3, 2, 1, 16]);
  assert.deepEqual(
    [credited(0), credited(1), credited(3), credited(2, 1), credited(3, 0, 4)],
    [0, 3, 21, 14, 4],
  );
  samples.use(1);
  assert.equal(credited(1), 32, 'a restarted trainer may read its own samples');
  await samples.give({ position: 0, fill }, 1);
  assert.equal(credited(1), 3 + 4);
});

test('GivenSamples lists weights apart from the inputs, and returns scores to their own rows', async (t) => {
  const inputs = { tokens: createInput('int64', [2, 4]), targets: createInput('int64', [2, 4]) };
  const file = join(temporaryFolder(t), 'samples');
  const recipe = { loss: { openingWeight: 4, adaptiveSampling: true } };
  const samples = createGivenSamples({ file, inputs, accumulate: 2, ignored: -1, recipe });
  const batches = [
    [-1, -1, -1, -1, 5, 5, 5, 5],
    [-1, 5, -1, 5, 5, 5, -1, -1],
  ];
  const grades: unknown[] = [];
  const source = {
    position: 0,
    fill: ({ targets }) => targets.data.set(batches[source.position++].map(BigInt)),
    grader() {
      const { position } = source;
      return (rows) => grades.push([position, ...rows.map((row) => row?.join())]);
    },
  };
  const place = await samples.give(source, 1);
  assert.deepEqual(
    place.inputs.map(({ name }) => name),
    ['tokens', 'targets'],
  );
  assert.deepEqual(place.weights, { name: 'weights', type: 'float32', shape: [1, 2, 2, 4], offset: 256 });
  assert.deepEqual(
    new Float32Array(new Uint8Array(readFileSync(file)).buffer, 256),
    Float32Array.of(0, 0, 0, 0, 2, 1, 0.5, 0.5, 0, 4 / 3, 0, 2 / 3, 4 / 3, 2 / 3, 0, 0),
  );
  writeFileSync(samples.scores, Float32Array.of(1, 2, 3, 4, 5, 6, 7, 8));
  samples.grade();
  assert.deepEqual(grades, [
    [1, undefined, '1,2,3,4'],
    [2, '5,6', '7,8'],
  ]);
  assert.throws(() => samples.grade(), { code: 'disk' }, 'scores count once');
});

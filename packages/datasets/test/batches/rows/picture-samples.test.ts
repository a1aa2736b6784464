import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { ElementType, ValueInfo } from '@murmuration/graph';
import sharp from 'sharp';
import { bytesOf, npyFile } from '../../../../../test/npy-files.ts';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { createInput, type InputArray } from '../../../src/batches/inputs.ts';
import type { SampleFiles } from '../../../src/batches/reader.ts';
import { arrayReader } from '../../../src/batches/rows/array-samples.ts';
import type { SkippedSamples } from '../../../src/batches/samples.ts';
import type { ValueRules } from '../../../src/batches/value-rules.ts';
import { withoutText } from '../../setting.ts';

const targets: ValueInfo = { name: 'targets', type: 'int64', shape: ['n'] };
const inputsOf = (type: ElementType, shape: ValueInfo['shape']): readonly ValueInfo[] => [
  { name: 'image', type, ...(shape && { shape }) },
  targets,
];
const rules: ValueRules = new Map([['targets', { expected: 'classes', classes: 2, firstWrong: () => -1 }]]);

const read = (path: string, inputs: readonly ValueInfo[], more: Partial<SampleFiles> = {}) =>
  arrayReader.read({ paths: [path], splitSeed: 's', batch: 4, inputs, rules, ...withoutText, ...more });

/** Pictures of 2 × 3 whose first pixel tells which one they are; those with even numbers are cats. */
async function writePictures(t: TestContext, count: number): Promise<string> {
  const folder = temporaryFolder(t);
  for (const name of ['cat', 'dog']) mkdirSync(join(folder, name));
  for (let number = 0; number < count; number++) {
    const data = Uint8Array.from({ length: 18 }, (_, i) => (i === 0 ? number : 10 * i));
    const picture = sharp(data, { raw: { width: 3, height: 2, channels: 3 } }).png();
    writeFileSync(join(folder, number % 2 ? 'dog' : 'cat', `${number}.png`), await picture.toBuffer());
  }
  return folder;
}

test('arrayReader gives pictures in the order and the values that the input has', async (t) => {
  const folder = await writePictures(t, 2);
  const first = async (
    type: 'float32' | 'uint8',
    shape: readonly (number | string)[],
  ): Promise<InputArray> => {
    const data = await read(folder, inputsOf(type, shape));
    const [batch] = await Array.fromAsync(
      await data.batches({ data: [folder], part: 'all', batch: 1, bytesMax: undefined }),
    );
    assert.deepEqual(batch?.inputs.image?.shape, [1, ...shape.slice(1)]);
    assert.deepEqual(batch.inputs.targets?.data, BigInt64Array.of(0n));
    return batch.inputs.image.data;
  };
  const rows = [0, 10, 20, 30, 40, 50, 60, 70, 80, 90, 100, 110, 120, 130, 140, 150, 160, 170];
  assert.deepEqual(await first('uint8', ['n', 2, 3, 3]), Uint8Array.from(rows));
  const planes = [0, 1, 2].flatMap((channel) => rows.filter((_, i) => i % 3 === channel));
  assert.deepEqual(await first('uint8', ['n', 3, 2, 3]), Uint8Array.from(planes));
  assert.deepEqual(
    await first('float32', ['n', 3, 2, 3]),
    Float32Array.from(planes, (value) => value / 255),
  );
  assert.equal((await first('float32', ['n', 1, 2, 3])).length, 6);
});

test('arrayReader takes 224 for a height or width that the graph leaves open', async (t) => {
  const data = await read(await writePictures(t, 2), inputsOf('float32', ['n', 3, 'h', 'w']));
  assert.deepEqual(data.sampleShapes, { image: [3, 224, 224], targets: [] });
});

test('arrayReader trains on without pictures that break or vanish, and goes on at the same place', async (t) => {
  const folder = await writePictures(t, 40);
  const told: SkippedSamples[] = [];
  const inputs = inputsOf('uint8', ['n', 2, 3, 3]);
  const more = { badRowsMax: 0.1, onSkipped: (skipped: SkippedSamples) => told.push(skipped) };
  writeFileSync(join(folder, 'cat', '0.png'), 'broken');
  const data = await read(folder, inputs, more);
  assert.equal(told[0]?.count, 1);
  assert.match(told[0]?.first, /0\.png: unreadable image: /);
  const target = { image: createInput('uint8', [4, 2, 3, 3]), targets: createInput('int64', [4]) };
  const next = async (source: ReturnType<typeof data.source>): Promise<readonly number[]> => {
    await source.fill(target);
    return Array.from({ length: 4 }, (_, place) => {
      const number = Number(target.image.data[18 * place]);
      assert.equal(Number(target.targets.data[place]), number % 2);
      return number;
    });
  };
  rmSync(join(folder, 'dog'), { recursive: true });
  const source = data.source({ seed: 'peer', position: 0 });
  const seen = new Set<number>();
  for (let times = 0; times < 10; times++) for (const number of await next(source)) seen.add(number);
  assert.ok(seen.size > 12 && [...seen].every((number) => number > 0 && number % 2 === 0), `${[...seen]}`);
  assert.match(told.at(-1)?.first ?? '', /dog.\d+\.png: no such image/);
  const { position } = source;
  const following = await next(source);
  assert.deepEqual(await next(data.source({ seed: 'peer', position })), following);
});

test('arrayReader refuses folders where too many pictures cannot be read, and unknown classes', async (t) => {
  const folder = await writePictures(t, 10);
  const inputs = inputsOf('float32', ['n', 3, 2, 3]);
  writeFileSync(join(folder, 'cat', '0.png'), 'broken');
  await assert.rejects(read(folder, inputs), {
    code: 'bad-samples',
    message: /More than 1% of the 10 rows/,
  });
  await assert.rejects(read(folder, inputs, { rules: new Map() }), {
    code: 'bad-data-path',
    message: /classes\.txt/,
  });
});

test('arrayReader prefers arrays that are named after an input, and asks for them where the graph does not take pictures with classes', async (t) => {
  const folder = await writePictures(t, 4);
  await assert.rejects(read(folder, inputsOf('float32', ['n', 6])), {
    code: 'bad-data-path',
    message: /image\.npy: the file does not exist/,
  });
  await assert.rejects(read(temporaryFolder(t), inputsOf('float32', ['n', 3, 2, 3])), {
    code: 'bad-data-path',
    message: /No images or arrays found in .* or one \.npy file for each model input/,
  });
  const floats = [
    ...inputsOf('float32', ['n', 3, 2, 3]).slice(0, 1),
    { ...targets, type: 'float32' } as const,
  ];
  await assert.rejects(read(folder, floats), {
    code: 'bad-data-path',
    message: /other inputs: targets float32 \[n\]/,
  });
  const column = [...inputsOf('uint8', ['n', 3, 2, 3]).slice(0, 1), { ...targets, shape: ['n', 1] }];
  assert.deepEqual((await read(folder, column)).sampleShapes?.targets, [1]);
  writeFileSync(join(folder, 'image.npy'), npyFile('|u1', [3, 3, 2, 3], new Uint8Array(54)));
  writeFileSync(join(folder, 'targets.npy'), npyFile('<i8', [3], bytesOf(new BigInt64Array(3))));
  const data = await read(folder, inputsOf('uint8', ['n', 3, 2, 3]));
  const batches = await Array.fromAsync(
    await data.batches({ data: [folder], part: 'all', batch: 8, bytesMax: undefined }),
  );
  assert.equal(batches[0]?.weight, 3);
});

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import sharp from 'sharp';
import { writeFiles } from '../../../../test/image-files.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { decodeInRange, decodePicture } from '../../src/images/decode.ts';
import { openPictures } from '../../src/images/open-pictures.ts';
import { sketchPicture } from '../../src/sketch/sketch-tensors.ts';

const scan = (name: string): string => fileURLToPath(new URL(`fixtures/scans/${name}`, import.meta.url));
const pillow = JSON.parse(readFileSync(scan('pillow.json'), 'utf8'));
const square = (side: number, channels = 1) => ({ height: side, width: side, channels });

function assertNear(actual, expected, name = '') {
  assert.equal(actual.length, expected.length);
  assert.ok(
    expected.every((value, at) => Math.abs(value - actual[at]) < 1e-3),
    `${name}: ${actual}`,
  );
}

test('decodeInRange equals Pillow, whatever type stores a scan', async () => {
  for (const name of [
    'uint16.png',
    'int8.tif',
    'int16.tif',
    'int32.tif',
    'float32.tif',
    'rgb.tif',
    'channels.tif',
  ]) {
    assertNear(await decodeInRange(scan(name), square(4), 'per-image'), pillow.smaller, name);
    const rgba = pillow.larger.flatMap((value) => [value, value, value, 255]);
    assertNear(await decodeInRange(scan(name), square(7, 4), 'per-image'), rgba, name);
  }
  assertNear(await decodeInRange(scan('int16.tif'), square(4), { min: -20, max: 50 }), pillow.window);
});

test('decodeInRange makes NaN black and transparency white, and refuses floats that it cannot read', async (t) => {
  const row = (width) => ({ height: 1, width, channels: 1 });
  assertNear(await decodeInRange(scan('nan.tif'), row(5), 'per-image'), [0, 0, 127.5, 255, 255]);
  const file = join(temporaryFolder(t), 'alpha.png');
  const values = Uint16Array.of(7, 65_535, 7, 0, 9, 65_535);
  await sharp(values, { raw: { ...row(3), channels: 2 } })
    .toColourspace('grey16')
    .toFile(file);
  assertNear(await decodeInRange(file, row(3), 'per-image'), [0, 255, 255]);
  for (const name of ['float16.tif', 'float64.tif'])
    await assert.rejects(decodeInRange(scan(name), square(4), 'per-image'), /save it as float32/);
});

test('decodeInRange changes neither 8-bit images nor runs without a range', async () => {
  for (const [name, range] of [['../scene.png', { min: 0, max: 9 }], ['uint16.png']])
    assert.deepEqual(
      await decodeInRange(scan(name), square(4), range),
      await decodePicture(scan(name), square(4)),
    );
});

test('openPictures warns of blank images, and of dropped pages, channels and bits', async (t) => {
  const files = ['stack.tif', 'float32.tif', 'channels.tif'].map((name) => [
    `a/${name}`,
    readFileSync(scan(name)),
  ]);
  const path = await writeFiles(temporaryFolder(t), { ...Object.fromEntries(files), 'b/grey.png': 7 });
  const warningsOf = async (range) =>
    (await (await openPictures({ path, frame: square(4, 3), classes: 2 }, range)).warnings()).join('\n');
  assert.match(
    await warningsOf('per-image'),
    /^1 of 4 .*stack.tif: only the first.*\n1 of 4 .*: channels.*\n2 of 4 .*: blank.*$/,
  );
  assert.match(await warningsOf(undefined), /^3 of 4 .*cut to 8 bits/);
});

test('sketchPicture recognizes a scan that is blank at 8 bits', async () => {
  const kinds = [];
  await sketchPicture({ add: (kind) => kinds.push(kind) }, 'scan', scan('float32.tif'));
  assert.deepEqual(kinds, ['records', 'samples', 'samples']);
});

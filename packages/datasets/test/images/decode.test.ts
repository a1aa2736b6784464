import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import sharp, { type Sharp } from 'sharp';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { checkPicture, decodePicture, type Frame } from '../../src/images/decode.ts';

const fixture = (name: string): string => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));

interface Reference {
  readonly file: string;
  readonly height: number;
  readonly width: number;
  readonly grey: boolean;
  readonly values: readonly number[];
}

test('decodePicture gives what Pillow does: exactly, but for rounding where it scales', async () => {
  const references = JSON.parse(readFileSync(fixture('pictures.json'), 'utf8')) as readonly Reference[];
  assert.equal(references.length, 12);
  for (const { file, height, width, grey, values } of references) {
    const decoded = await decodePicture(fixture(file), { height, width, channels: grey ? 1 : 3 });
    assert.equal(decoded.length, values.length);
    const apart = decoded.reduce((sum, value, i) => sum + Math.abs(value - (values[i] as number)), 0);
    // libvips enlarges pictures half a pixel further to the right and down.
    const allowed = height === 24 ? 0 : height > 24 ? 8 : 3;
    assert.ok(apart / values.length <= allowed, `${file} ${height} × ${width}: ${apart / values.length}`);
  }
});

const frame: Frame = { height: 2, width: 2, channels: 3 };
const flat = (background: string, channels: 3 | 4 = 3): Sharp =>
  sharp({ create: { width: 8, height: 6, channels, background } });
const red = [254, 0, 0];

test('decodePicture reads the formats that people have', async (t) => {
  const folder = temporaryFolder(t);
  const first = await flat('#f00').gif().toBuffer();
  const second = await flat('#00f').gif().toBuffer();
  const pictures: Record<string, Sharp> = {
    'a.jpg': flat('#f00').jpeg({ quality: 100 }),
    'a.png': flat('#f00').png(),
    'palette.png': flat('#f00').png({ palette: true }),
    'deep.png': flat('#f00').toColourspace('rgb16').png(),
    'clear.png': flat('#ff000000', 4).png(),
    'a.webp': flat('#f00').webp({ quality: 100 }),
    'a.gif': sharp([first, second], { join: { animated: true } }).gif(),
    'a.tif': flat('#f00').tiff(),
    'a.avif': flat('#f00').avif({ quality: 100 }),
    'print.jpg': flat('#f00').toColourspace('cmyk').jpeg({ quality: 100 }),
    'grey.jpg': flat('#808080').toColourspace('b-w').jpeg({ quality: 100 }),
    'deep-grey.png': flat('#808080').toColourspace('grey16').png(),
  };
  for (const [name, picture] of Object.entries(pictures)) {
    writeFileSync(join(folder, name), await picture.toBuffer());
    const expected = name.includes('grey') ? [128, 128, 128] : name === 'clear.png' ? [255, 255, 255] : red;
    const values = [...(await decodePicture(join(folder, name), frame))];
    const tolerance = name === 'print.jpg' ? 40 : 3;
    assert.equal(values.length, 12, name);
    values.forEach((value, i) => {
      assert.ok(Math.abs(value - (expected[i % 3] as number)) <= tolerance, `${name}: ${values}`);
    });
    await checkPicture(join(folder, name));
  }
  assert.equal((await sharp(join(folder, 'a.gif')).metadata()).pages, 2);
  assert.equal((await sharp(join(folder, 'print.jpg')).metadata()).space, 'cmyk');
  assert.equal((await sharp(join(folder, 'deep.png')).metadata()).depth, 'ushort');
});

test('decodePicture keeps opacity for models that take it', async (t) => {
  const path = join(temporaryFolder(t), 'half.png');
  writeFileSync(path, await flat('#ff000080', 4).png().toBuffer());
  const values = await decodePicture(path, { ...frame, channels: 4 });
  assert.deepEqual([...values.subarray(0, 4)], [255, 0, 0, 128]);
});

test('decodePicture takes grey values in the size of the frame as they are', async () => {
  const data = Uint8Array.of(1, 2, 3, 4);
  const grey = { data, height: 2, width: 2 };
  assert.deepEqual(await decodePicture(grey, { ...frame, channels: 1 }), data);
  assert.deepEqual([...(await decodePicture(grey, frame))], [1, 1, 1, 2, 2, 2, 3, 3, 3, 4, 4, 4]);
  const larger = await decodePicture({ ...grey, height: 1, width: 4 }, { height: 1, width: 2, channels: 1 });
  assert.equal(larger.length, 2);
});

test('decodePicture refuses what is broken', async (t) => {
  const folder = temporaryFolder(t);
  const noise = sharp({
    create: { width: 64, height: 64, channels: 3, noise: { type: 'gaussian', mean: 128, sigma: 50 } },
  } as never);
  const whole = await noise.jpeg().toBuffer();
  const files = {
    'half.jpg': whole.subarray(0, whole.length / 2),
    'empty.png': Buffer.alloc(0),
    'text.jpg': 'text',
  };
  for (const [name, content] of Object.entries(files)) {
    writeFileSync(join(folder, name), content);
    await assert.rejects(decodePicture(join(folder, name), frame), name);
  }
  await assert.rejects(checkPicture(join(folder, 'text.jpg')));
  await assert.rejects(checkPicture(join(folder, 'missing.jpg')));
});

import assert from 'node:assert/strict';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import sharp from 'sharp';
import { writeFiles } from '../../../../test/image-files.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { streamArrays } from '../../src/unlabeled/stream-arrays.ts';

test('streamArrays reads images without labels, keeps a damaged one, and pads a fixed batch', async (t) => {
  const folder = temporaryFolder(t);
  const white = await sharp({ create: { width: 2, height: 2, channels: 3, background: 'white' } })
    .png()
    .toBuffer();
  const npyHeader = "{'descr': '<f4', 'fortran_order': False, 'shape': (1, 1, 1, 1), }".padEnd(117);
  await writeFiles(folder, {
    'a.png': white,
    'b.png': 'damaged',
    'deep/c.png': white,
    'images-idx3': Buffer.from('00000803000000010000000100000001ff', 'hex'),
    'arrays/image.npy': Buffer.from(`\x93NUMPY\x01\0v\0${npyHeader}\n\0\0\0\x40`, 'latin1'),
  });
  const model = { inputs: [{ name: 'image', type: 'float32', shape: [2, 1, 1, 1] }], rules: new Map() };
  const paths = ['', 'a.png', 'images-idx3', 'arrays'].map((name) => join(folder, name));
  const batches = [];
  await streamArrays(paths, model, async ({ rows, inputs }) => {
    batches.push([
      ...rows.map(({ ids, problem }) => basename(ids[0]) + (problem ? '!' : '')),
      ...inputs.image.data,
    ]);
  });
  assert.deepEqual(batches, [
    ['a.png', 'b.png!', 1, 0],
    ['c.png', 1, 0],
    ['a.png', 1, 0],
    ['images-idx3, image 0', 1, 0],
    ['arrays, row 0', 2, 0],
  ]);
});

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { evaluate, exportModel, initRun, planTraining, predict, train } from '@murmuration/run';
import sharp from 'sharp';
import { writeFiles } from '../image-files.ts';
import { seed } from '../seed.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

/** Soft tissue at 40 HU and a lesion at 140 HU, which share their high byte. */
async function writeScans(folder: string, count: number): Promise<void> {
  const random = createRandom(folder);
  for (let scan = 0; scan < count; scan++) {
    const [x, y] = [8 + random.below(16), 8 + random.below(16)];
    const isLesion = (at) => scan % 2 && Math.hypot((at % 32) - x, (at >> 5) - y) < 6;
    const values = new Uint16Array(1_024).map((_, at) => 1_054 + random.below(20) + (isLesion(at) ? 100 : 0));
    const image = sharp(values, { raw: { width: 32, height: 32, channels: 1 } }).toColourspace('grey16');
    await writeFiles(folder, {
      [`${scan % 2 ? 'lesion' : 'clear'}/${scan}.png`]: await image.png().toBuffer(),
    });
  }
}

test('a classifier learns a lesion in 16-bit scans, and its export keeps their scaling', async (t) => {
  enterFolder(t);
  await Promise.all([writeScans('train', 40), writeScans('test', 10)]);
  await writeFiles('test', { 'clear/blank.png': 0 });
  const job = await train({ ...peerOptions, data: ['train'], rounds: 12, steps: 6, batch: 16, seed });
  await job.peer.finished;
  const [use, rows] = [{ directory: 'peer', data: ['test'] }, []];
  await predict(use, (some) => rows.push(...some));
  assert.equal(rows.length, 11);
  for (const { file, prediction, problem } of rows)
    if (file.includes('blank')) assert.match(problem, /blank after decoding/);
    else assert.deepEqual([file.includes(prediction), problem], [true, null], file);
  assert.match(JSON.stringify(await evaluate(use)), /1 of 11 checked images/);

  const next = { ...peerOptions, directory: 'next', data: ['train'] };
  await exportModel({ directory: 'peer', file: 'own.onnx' });
  assert.match(readFileSync('own.onnx', 'latin1'), /murmuration\.pixel_range.."per-image"/s);
  const pixelRange = { min: 864, max: 1_264 };
  await initRun({ directory: 'window', model: 'own.onnx', loss: { kind: 'cross-entropy' }, pixelRange });
  await exportModel({ directory: 'window', file: 'window.onnx' });
  const { run } = await planTraining({ ...next, model: 'window.onnx' });
  assert.deepEqual([run.protocol, run.data.pixelRange], [9, pixelRange]);
});

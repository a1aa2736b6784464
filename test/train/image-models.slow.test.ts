import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { readModel } from '@murmuration/graph';
import { classifierGraphOf, imageClassifierOf, openCheckpoint, preprocessingOf } from '@murmuration/models';
import { exportModel, planTraining, predict, saveModel, train } from '@murmuration/run';
import { Tensor } from 'onnxruntime-node';
import { decodePicture } from '../../packages/datasets/src/images/decode.ts';
import { furthest } from '../../packages/models/test/encoders/logits-of.ts';
import { runGraph } from '../../packages/models/test/graphs/run-graph.ts';
import { writeFiles } from '../image-files.ts';
import { tinyImages, writeImageModel } from '../tiny-image-models.ts';
import { torchPython } from '../torch-python.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const { labels, images, models } = tinyImages;
const files = ['test/0.png', 'test/1.png'];
const writeImages = () =>
  writeFiles('.', {
    ...Object.fromEntries(files.map((file, at) => [file, Buffer.from(images[at], 'latin1')])),
    ...Object.fromEntries(
      Array.from({ length: 120 }, (_, at) => [`train/${at < 60 ? 'dark' : 'light'}/${at}.png`, 2 * at]),
    ),
  });

/** [image, channel, height, width], from 0 to 1. */
function inputOf(pixels: readonly number[]): { images: Tensor } {
  const value = (at: number) => pixels[at - (at % 768) + 3 * (at % 256) + ((at >> 8) % 3)] / 255;
  return { images: new Tensor(Float32Array.from(pixels.keys(), value), [2, 3, 16, 16]) };
}

for (const [name, tiny] of Object.entries(models))
  test(`${name} has the pixels and logits of transformers`, async (t) => {
    enterFolder(t);
    await Promise.all([writeImages(), writeImageModel('model', tiny)]);
    const classifier = imageClassifierOf(openCheckpoint('model'), labels.toReversed(), 'seed');
    const frame = { ...preprocessingOf(classifier), channels: 3 } as const;
    const pixels = Buffer.concat(await Promise.all(files.map((file) => decodePicture(file, frame))));
    // Pillow rounds its weights to 22 bits, which decides a tie now and then.
    assert.ok(furthest(Float32Array.from(pixels), tiny.pixels) <= 1);
    assert.ok(pixels.filter((value, at) => value !== tiny.pixels[at]).length < 30);
    const { logits } = await runGraph(classifierGraphOf(classifier), inputOf(tiny.pixels));
    const reversed = [2, 1, 0, 5, 4, 3].map((at) => tiny.logits[at]);
    assert.ok(furthest(logits, reversed) < 1e-4);
  });

test('a plan explains what an image model cannot do', async (t) => {
  enterFolder(t);
  await Promise.all([writeImages(), writeImageModel('model', models.basic)]);
  await writeFiles('notes', { 'a.txt': 'Some text.' });
  const refuses = (more: object, message: RegExp) =>
    assert.rejects(planTraining({ ...peerOptions, model: 'model', data: ['train'], ...more }), message);
  await refuses({ data: ['notes'] }, /it has no images/);
  await refuses({ train: { kind: 'lora', rank: 8 } }, /Omit --train/);
  writeFileSync('model/preprocessor_config.json', '{"resample": 1}');
  await refuses({}, /resample 1 is not supported.*ONNX/);
  rmSync('model/preprocessor_config.json');
  await refuses({}, /has no preprocessor_config.json/);
  writeFileSync('model/config.json', '{"model_type": "swin", "num_channels": 3}');
  await refuses({}, /"swin" is not supported.*ONNX/);
});

const program = `
import json, sys, torch, transformers
torch.set_num_threads(1)
scores = []
for folder in sys.argv[1:]:
    _, found = transformers.AutoModelForImageClassification.from_pretrained(folder, output_loading_info=True)
    assert not any(found.values()), (folder, found)
    results = transformers.pipeline("image-classification", folder)(${JSON.stringify(files)})
    scores += [each["score"] for result in results for each in result if each["label"] == "dark"]
print(json.dumps(scores))
`;

test('the exports of trained image models agree with predict', { skip: torchPython.skip }, async (t) => {
  enterFolder(t);
  await writeImages();
  const secret = { privacy: { epsilon: 8, delta: 1e-6, unit: 'row' }, classes: ['dark', 'light'] };
  const jobs = { dinov2: { train: { kind: 'all' } }, basic: {}, vit: secret, bottleneck: secret };
  const predicted: number[] = [];
  for (const [name, job] of Object.entries(jobs)) {
    await writeImageModel(name, models[name]);
    const directory = `${name}-peer`;
    // The first private job spends the images' budget.
    process.env.MURMUR_PRIVACY_LEDGER = `${process.cwd()}/${name}-ledger`;
    const request = { ...peerOptions, ...job, directory, model: name, data: ['train'] };
    const enough = new AbortController();
    const onEvent = ({ kind, round }) => kind === 'certified' && round >= 2 && enough.abort();
    const quick = { rounds: 3, accumulate: 1, learningRate: 0.01, signal: enough.signal, onEvent };
    await (await train({ ...request, ...quick })).peer.finished;
    await predict({ directory, data: ['test'] }, (rows) =>
      predicted.push(...rows.map((row) => row.probability_dark)),
    );
    await saveModel({ directory, path: `${name}-out`, kind: 'transformers' });
    await exportModel({ directory, file: `${name}.onnx` });
    const { logits } = await runGraph(readModel(readFileSync(`${name}.onnx`)), inputOf(models[name].pixels));
    assert.ok(Math.abs(1 / (1 + Math.exp(logits[1] - logits[0])) - predicted.at(-2)) < 2e-3, name);
    assert.equal((await planTraining({ ...request, directory: 'next', model: `${name}-out` })).head, 'kept');
  }
  const folders = Object.keys(jobs).map((name) => `${name}-out`);
  const printed = execFileSync(torchPython.path, ['-B', '-c', program, ...folders], { stdio: 'pipe' });
  assert.ok(furthest(Float32Array.from(predicted), JSON.parse(`${printed}`)) < 2e-3);
});

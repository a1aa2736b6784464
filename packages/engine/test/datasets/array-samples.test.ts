import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { digestOfCid, publicKeyOf, runDigest } from '@murmuration/base';
import { encodeDelta } from '@murmuration/delta';
import { InferenceSession, Tensor } from 'onnxruntime-node';
import { npyFile } from '../../../../test/npy-files.ts';
import { genesis, peer, settingOf } from '../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { classifier, writeSamples } from '../../../../test/tiny-classifier.ts';
import { startEngineHere } from '../setting.ts';

test('Engine learns a classifier from arrays, measures its loss, and exports it', async (t) => {
  const folder = writeSamples(join(temporaryFolder(t), 'samples'), 800);
  const setting = settingOf(classifier({ dropout: 0.2 }), { data: { kind: 'arrays' }, batch: 16 });
  const engine = await startEngineHere(t, setting, { data: [folder] });
  await engine.open(genesis);
  const before = await engine.evaluate();
  assert.equal(before.bitsPerByte, undefined);
  assert.equal(before.bytes, 80 * 10);
  const { tokensPerSecond } = await engine.train({ steps: 600, round: 0 });
  assert.ok(tokensPerSecond > 0);
  const after = await engine.evaluate({ parameters: 'local' });
  assert.ok(before.loss > 0.9 && after.loss < 0.5, `${before.loss} → ${after.loss}`);
  assert.ok((await engine.evaluate({ parameters: 'local', part: 'all', data: [folder] })).loss < 0.5);
  assert.equal((await engine.encode({ base: genesis, baseHeight: 0 })).tokens, 600 * 16);
  await assert.rejects(engine.generate('a', { bytes: 1, temperature: 0, seed: '' }), {
    code: 'not-a-text-model',
  });
  const path = join(temporaryFolder(t), 'model.onnx');
  await engine.exportOnnx(path);
  const session = await InferenceSession.create(path);
  assert.deepEqual([session.inputNames, session.outputNames], [['pixels'], ['scores']]);
  const { scores } = await session.run({ pixels: new Tensor('float32', new Float32Array(6), [1, 6]) });
  assert.deepEqual(scores?.dims, [1, 3]);
});

test('Engine validate refuses sparse values for running statistics', async (t) => {
  const setting = settingOf(classifier({ normalized: true }), { data: { kind: 'arrays' } });
  const engine = await startEngineHere(t, setting, { data: [writeSamples(temporaryFolder(t), 40)] });
  await engine.open(genesis);
  const { parameters } = setting.run.initial;
  const author = peer(1);
  const [base, authorKey] = [digestOfCid(genesis), publicKeyOf(author)];
  const header = { runDigest: runDigest(setting.runId), base, author: authorKey };
  const { k, bits } = setting.run.delta;
  const answers = [0, 17, 18, 23, 24].map((index) => {
    const bytes = encodeDelta(new Float32Array(parameters).fill(1, index, index + 1), header, { k, bits });
    return engine.validate(bytes, { author, base: genesis, norm: 1 });
  });
  assert.deepEqual(
    (await Promise.all(answers)).map(({ valid }) => valid),
    [true, false, false, false, true],
  );
});

test('Engine refuses arrays that do not fit the graph, and graphs that do not fit the run', async (t) => {
  const folder = writeSamples(join(temporaryFolder(t), 'samples'), 20);
  const arrays = settingOf(classifier(), { data: { kind: 'arrays' } });
  writeFileSync(join(folder, 'pixels.npy'), npyFile('|u1', [20, 5], new Uint8Array(100)));
  await assert.rejects(startEngineHere(t, arrays, { data: [folder] }), { code: 'bad-samples' });
  await assert.rejects(startEngineHere(t, settingOf(classifier()), { data: [] }), { code: 'bad-graph' });
});

test('Engine measures a graph of fixed size on the batches that fit, and says so when none does', async (t) => {
  const folder = temporaryFolder(t);
  const setting = settingOf(classifier({ rows: 4 }), { data: { kind: 'arrays' }, batch: 4 });
  const engine = await startEngineHere(t, setting, { data: [writeSamples(join(folder, 'many'), 100)] });
  await engine.open(genesis);
  assert.equal((await engine.evaluate()).bytes, 8 * 10);
  const few = writeSamples(join(folder, 'few'), 20);
  await assert.rejects(engine.evaluate({ data: [few], part: 'held-out' }), {
    code: 'bad-samples',
    message: /pixels \[4,6\]/,
  });
});

import assert from 'node:assert/strict';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { Evaluation } from '@murmuration/engine';
import { evaluateFiles, openTextModel } from '@murmuration/engine';
import { bytesOf, npyFile } from '../../../../test/npy-files.ts';
import { block, createSetting, genesis, peer, settingOf } from '../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { classifier, writeSamples } from '../../../../test/tiny-classifier.ts';
import { executionOf, french, startEngineHere } from '../setting.ts';

/** A text that no engine here trains on. */
function writeText(folder: string): string {
  const path = join(folder, 'other.txt');
  const text = readFileSync(french);
  writeFileSync(path, text.subarray(0, text.lastIndexOf('\n', 20_000) + 1));
  return path;
}

test('Engine evaluate measures two runs on the same text, unless they train on it', async (t) => {
  const path = writeText(temporaryFolder(t));
  const data = [path];
  const measure = async (name: string, changes: object, part?: 'held-out'): Promise<Evaluation> => {
    const engine = await startEngineHere(t, createSetting({ run: { name } }), changes);
    await engine.open(genesis);
    return engine.evaluate({ data, ...(part && { part }) });
  };
  const [one, other] = [await measure('one', {}), await measure('other', { data: [] })];
  assert.deepEqual(one, other, 'equal parameters');
  const { size } = statSync(path);
  assert.deepEqual([one.part, one.bytes, one.measured, one.unit], ['all', size, size + 1, 'tokens']);
  for (const changes of [{ data }, { data: [], trainedOn: data }]) {
    const own = await measure('one', changes);
    assert.ok(own.part === 'held-out' && own.bytes < 10_000, `${own.part} ${own.bytes}`);
    assert.deepEqual(own, await measure('one', {}, 'held-out'));
  }
});

test('Engine evaluate measures the θ of its call, also when a block is applied meanwhile', async (t) => {
  const engine = await startEngineHere(t, createSetting());
  await engine.open(genesis);
  await engine.train({ steps: 5, round: 0 });
  const delta = await engine.encode({ base: genesis, baseHeight: 0 });
  const { execution, blobs } = executionOf(genesis, 1, [{ author: peer(1), delta }]);
  const before = await engine.evaluate();
  const during = [engine.evaluate(), engine.evaluate({ parameters: 'initial' })];
  await engine.apply(block('1'), execution, blobs, [delta.blob]);
  assert.deepEqual(await Promise.all(during), [before, before]);
  assert.notEqual((await engine.evaluate()).loss, before.loss);
  assert.deepEqual(await engine.evaluate({ parameters: 'initial' }), before);
});

test('Engine evaluate measures two runs on the same rows of arrays, and names those that it leaves out', async (t) => {
  const folder = writeSamples(temporaryFolder(t), 400);
  const pixels = new Float32Array(400 * 6).fill(0.5);
  pixels[6 * 123] = Number.NaN;
  writeFileSync(join(folder, 'pixels.npy'), npyFile('<f4', [400, 6], bytesOf(pixels)));
  const results: Evaluation[] = [];
  for (const name of ['one', 'other']) {
    const setting = settingOf(classifier(), { name, data: { kind: 'arrays' } });
    const engine = await startEngineHere(t, setting, { data: [] });
    await engine.open(genesis);
    results.push(await engine.evaluate({ data: [folder] }));
  }
  const [one, other] = results;
  assert.deepEqual(one, other);
  assert.deepEqual([one?.part, one?.measured, one?.unit, one?.skipped?.count], ['all', 399, 'samples', 1]);
  assert.match(
    one?.skipped?.first ?? '',
    /pixels\.npy: input pixels, row 123: expected finite values, got NaN/,
  );
});

test('evaluateFiles measures an exported model as its engine does', async (t) => {
  const folder = temporaryFolder(t);
  const data = [writeText(folder)];
  const engine = await startEngineHere(t, createSetting(), { data: [] });
  await engine.open(genesis);
  const file = join(folder, 'model.onnx');
  await engine.exportOnnx(file);
  const model = await openTextModel(file);
  const fromFile = await evaluateFiles(model, data, {}).finally(() => model.release());
  const fromEngine = await engine.evaluate({ data });
  assert.ok(Math.abs(fromEngine.loss - fromFile.loss) < 1e-4, `${fromEngine.loss} ${fromFile.loss}`);
  const facts = ({ bytes, measured, part, unit }: Evaluation) => ({ bytes, measured, part, unit });
  assert.deepEqual(facts(fromFile), facts(fromEngine));
  await assert.rejects(openTextModel(data[0] ?? ''), { code: 'bad-graph' });
});

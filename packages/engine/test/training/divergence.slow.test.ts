import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { exampleRun } from '@murmuration/base';
import { decodeDelta } from '@murmuration/delta';
import type { TrainingTrouble } from '@murmuration/training';
import { bytesOf, npyFile } from '../../../../test/npy-files.ts';
import { createSetting, genesis, settingOf } from '../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { classifier, writeSamples } from '../../../../test/tiny-classifier.ts';
import type { Engine } from '../../src/engine.ts';
import { startEngine, startEngineHere } from '../setting.ts';

const isReset = ({ kind }: TrainingTrouble): boolean => kind === 'training-reset';

/** What an engine's delta says, every value of which is finite. */
async function valuesOf(engine: Engine, parameters: number): Promise<Float32Array> {
  const { bytes, loss, norm } = await engine.encode({ base: genesis, baseHeight: 0 });
  const { values } = decodeDelta(bytes, { parameters }).delta;
  assert.ok([...values, loss, norm].every(Number.isFinite), `loss ${loss}, norm ${norm}`);
  return values;
}

test('Engine trains on where a learning rate makes it diverge, and its delta is finite', async (t) => {
  const optimizer = { kind: 'sgd', momentum: 0, nesterov: false } as const;
  const inner = { ...exampleRun.inner, optimizer, learningRate: 1e4, warmupRounds: 0, clipNorm: 1e4 };
  const setting = createSetting({ run: { inner: { ...inner, schedule: { kind: 'constant' } } } });
  const troubles: TrainingTrouble[] = [];
  const engine = await startEngine(t, setting, { onTrouble: (trouble) => troubles.push(trouble) });
  await engine.open(genesis);
  const { step } = await engine.train({ steps: 40, round: 0 });
  assert.equal(step, 40);
  assert.ok(troubles.some(isReset), JSON.stringify(troubles));
  await engine.train({ steps: 1, round: 0 });
  assert.ok((await valuesOf(engine, setting.run.initial.parameters)).length > 0);
});

test('Engine makes no delta of parameters that a step has made infinite, and trains on', async (t) => {
  const inner = { ...exampleRun.inner, learningRate: 1e41, warmupRounds: 0 };
  const setting = createSetting({ run: { inner: { ...inner, schedule: { kind: 'constant' } } } });
  const troubles: TrainingTrouble[] = [];
  const engine = await startEngineHere(t, setting, {}, (trouble) => troubles.push(trouble));
  const { tensors } = await engine.open(genesis);
  await engine.train({ steps: 1, round: 0 });
  const from = { base: genesis, baseHeight: 0 };
  await assert.rejects(engine.encode(from), { code: 'not-finite' });
  assert.ok(troubles.length === 1 && troubles.every(isReset), JSON.stringify(troubles));
  await assert.rejects(engine.encode(from), { code: 'nothing-to-encode' });
  const [common, local] = [await engine.evaluate(), await engine.evaluate({ parameters: 'local' })];
  assert.deepEqual(local, common);
  assert.equal((await engine.snapshot()).tensors, tensors);
  assert.equal((await engine.train({ steps: 1, round: 0 })).stepsSinceEncode, 1);
});

test('Engine skips a step by samples that overflow, and keeps what it has learned', async (t) => {
  const folder = writeSamples(temporaryFolder(t), 400);
  const pixels = Float32Array.from({ length: 400 * 6 }, (_, index) => (index % 7) / 7);
  for (const row of [50, 51, 52]) pixels.fill(3e38, 6 * row, 6 * row + 6);
  writeFileSync(join(folder, 'pixels.npy'), npyFile('<f4', [400, 6], bytesOf(pixels)));
  const setting = settingOf(classifier(), { data: { kind: 'arrays' }, batch: 4 });
  const troubles: TrainingTrouble[] = [];
  const engine = await startEngine(t, setting, {
    data: [folder],
    onTrouble: (trouble) => troubles.push(trouble),
  });
  await engine.open(genesis);
  const { step, stepsSinceEncode } = await engine.train({ steps: 200, round: 0 });
  assert.deepEqual([step, stepsSinceEncode], [200, 200]);
  assert.ok(troubles.length > 0 && !troubles.some(isReset), JSON.stringify(troubles));
  await valuesOf(engine, setting.run.initial.parameters);
});

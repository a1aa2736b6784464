import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type EvaluationSet, shippedSet } from '@murmuration/datasets';
import { createSetting, genesis, settingOf } from '../../../../test/run-setting.ts';
import { classifier } from '../../../../test/tiny-classifier.ts';
import { startEngineHere } from '../setting.ts';

const fluency = shippedSet('fluency-fr') as EvaluationSet;
const manners = shippedSet('manners-fr') as EvaluationSet;

test('Engine evaluateSets gives whole numbers, the same each time', async (test) => {
  const engine = await startEngineHere(test, createSetting());
  await engine.open(genesis);
  const text: EvaluationSet = {
    kind: 'text',
    items: [{ text: 'Ouvrez le fichier et lisez la première ligne.' }],
  };
  const sets = [text, fluency, manners];
  const before = await engine.evaluateSets(sets);
  assert.deepEqual(await engine.evaluateSets(sets), before);
  assert.deepEqual(
    before.map(({ items }) => items),
    [1, 40, 8],
  );
  const [bits] = before;
  assert.ok(bits && Math.abs(bits.value / 1e6 - Math.log2(260)) < 0.5, `${bits?.value}`);
});

test('Engine evaluateSets leaves time for training, and measures θ as it was', async (test) => {
  const engine = await startEngineHere(test, createSetting());
  await engine.open(genesis);
  const alone = await engine.evaluateSets([fluency]);
  const [measured, { step }] = await Promise.all([
    engine.evaluateSets([fluency]),
    engine.train({ steps: 3, round: 0 }),
  ]);
  assert.equal(step, 3);
  assert.deepEqual(measured, alone);
});

test('Engine evaluateSets refuses a model that writes no text', async (test) => {
  const setting = settingOf(classifier(), { data: { kind: 'arrays' } });
  const engine = await startEngineHere(test, setting, { data: [] });
  await engine.open(genesis);
  await assert.rejects(engine.evaluateSets([fluency]), { code: 'not-a-text-model' });
});

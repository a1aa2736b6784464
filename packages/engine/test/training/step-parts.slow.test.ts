import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRunModel, waysToStep } from '@murmuration/training';
import { createSetting, genesis, settingOf } from '../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { classifier } from '../../../../test/tiny-classifier.ts';
import { startEngine, startEngineHere } from '../setting.ts';

const setting = createSetting({ run: { batch: 4 } });

test('an engine that makes its steps in parts learns the same', async (t) => {
  const train = async (waysPassed: number) => {
    const engine = await startEngineHere(t, setting, { waysPassed });
    const { stepParts } = await engine.open(genesis);
    const { loss } = await engine.train({ steps: 5, round: 0 });
    const { loss: after } = await engine.evaluate({ parameters: 'local' });
    return { stepParts, losses: [loss, after] };
  };
  const whole = await train(0);
  const parted = await train(3);
  assert.deepEqual(whole.stepParts, { parts: 1, checkpointActivations: false });
  assert.deepEqual(parted.stepParts, { parts: 4, checkpointActivations: true });
  for (const [index, loss] of whole.losses.entries())
    assert.ok(Math.abs(loss - (parted.losses[index] as number)) < 1e-4, `${whole.losses}, ${parted.losses}`);
});

test('an engine goes on from a step that another number of parts has begun', async (t) => {
  const directory = temporaryFolder(t);
  const parted = await startEngineHere(t, setting, { directory, waysPassed: 3 });
  await parted.open(genesis);
  const training = parted.train({ steps: 1_000, round: 0 });
  await parted.pause();
  await training;
  await parted.close();
  const whole = await startEngineHere(t, setting, { directory });
  const { step } = await whole.open(genesis);
  const progress = await whole.train({ steps: 2, round: 0 });
  assert.equal(progress.step, step + 2);
  assert.ok(progress.loss > 0 && progress.loss < 7, `${progress.loss}`);
});

test('an engine keeps its steps to the memory that it may take, and says what it lacks', async (t) => {
  const large = createSetting({
    model: { width: 128, context: 128, heads: 4 },
    run: { batch: 256, data: { kind: 'text', context: 128, tokenizer: 'bytes' } },
  });
  const roomy = await startEngine(t, large, { memoryMaxBytes: 4e9 });
  assert.deepEqual((await roomy.open(genesis)).stepParts, { parts: 1, checkpointActivations: false });
  const engine = await startEngine(t, large, { memoryMaxBytes: 300e6 });
  const { stepParts } = await engine.open(genesis);
  assert.ok(stepParts && stepParts.parts > 1, JSON.stringify(stepParts));
  await engine.train({ steps: 2, round: 0 });
  assert.ok((await engine.memory()) < 300e6);
  const huge = createSetting({ model: { width: 512, layers: 4, heads: 4 } });
  await assert.rejects(startEngine(t, huge, { memoryMaxBytes: 250e6 }), {
    code: 'too-much-memory',
    message: /needs \d+ MB, but the engine is limited to 250 MB/,
  });
});

test('waysToStep leaves batches whole whose statistics are taken over all samples', () => {
  const { graph, run } = settingOf(classifier({ normalized: true }), { data: { kind: 'arrays' }, batch: 4 });
  assert.deepEqual(waysToStep(readRunModel(graph, run), run, false), [
    { parts: 1, checkpointActivations: false },
    { parts: 1, checkpointActivations: true },
  ]);
});

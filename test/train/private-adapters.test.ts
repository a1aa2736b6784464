import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { readModel, writeModel } from '@murmuration/onnx';
import { factsOf } from '@murmuration/training/internal';
import { fineTune } from '../../packages/run/src/train/tasks/fine-tune.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { enterFolder } from './local-peer.ts';

const privacy = { epsilon: 8, delta: 1e-6, unit: 'document' };

test('a private founder gets adapters on the late MLPs, unless it has settings of its own', async (t) => {
  const directory = enterFolder(t);
  writeFileSync('notes.txt', 'wren heron');
  await writeTinyChatModel('model', 'wren heron', { width: 8, layers: 12 });
  async function chosenFor(options) {
    const { model, recipe } = await fineTune.prepare(
      { directory, model: 'model', data: ['notes.txt'], ...options },
      directory,
    );
    return [
      factsOf(readModel(writeModel(model.graph))).isMadeForPrivacy,
      recipe.train.targets,
      recipe.rounds,
    ];
  }
  const late = [8, 9, 10].flatMap((layer) =>
    ['gate', 'up', 'down'].map((name) => `.${layer}.mlp.${name}_proj.weight`),
  );
  assert.deepEqual(await chosenFor({ privacy }), [true, late, 32]);
  assert.deepEqual(await chosenFor({ askPrivacy: { asked: privacy }, rounds: 60 }), [true, late, 60]);
  for (const own of [{ learningRate: 1e-3 }, { train: { kind: 'lora', rank: 4 } }, { strangers: true }])
    assert.deepEqual(await chosenFor({ privacy, ...own }), [false, undefined, 100]);
  assert.deepEqual(await chosenFor({ rounds: 9 }), [false, undefined, 9]);
  const warnings = [];
  await chosenFor({ privacy, optimizer: 'sgd', onProgress: ({ message }) => warnings.push(message) });
  assert.match(warnings.join(), /--optimizer replaces the whole recipe.*--set/);
  for (const count of [499, 500]) {
    const chats = Array.from({ length: count }, (_, at) =>
      JSON.stringify({ prompt: `wren ${at}`, completion: 'heron' }),
    );
    writeFileSync('chats.jsonl', chats.join('\n'));
    const notices = [];
    await chosenFor({ privacy, data: ['chats.jsonl'], onProgress: ({ message }) => notices.push(message) });
    assert.equal(/so few examples/.test(notices.join()), count < 500);
  }
});

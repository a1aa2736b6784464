import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createLayout, tensorView } from '@murmuration/base';
import { parametersOf, readModel, writeModel } from '@murmuration/graph';
import { readRound } from '@murmuration/peer';
import { saveModel, train } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { factsOf } from '@murmuration/training';
import { privateAdaptersOf } from '../../packages/run/src/train/recipes/private-adapters.ts';
import { fineTune } from '../../packages/run/src/train/tasks/fine-tune.ts';
import { bounded } from '../bounded.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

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
  const late = [6, 7, 8, 9].map((layer) => `.${layer}.mlp.down_proj.weight`);
  assert.deepEqual(await chosenFor({ privacy }), [true, late, 40]);
  assert.deepEqual(await chosenFor({ askPrivacy: { asked: privacy }, rounds: 60 }), [true, late, 60]);
  for (const own of [{ learningRate: 1e-3 }, { train: { kind: 'lora', rank: 4 } }, { strangers: true }])
    assert.deepEqual(await chosenFor({ privacy, ...own }), [false, undefined, 100]);
  assert.deepEqual(await chosenFor({ rounds: 9 }), [false, undefined, 9]);
  const warnings = [];
  await chosenFor({ privacy, optimizer: 'sgd', onProgress: ({ message }) => warnings.push(message) });
  assert.match(warnings.join(), /--optimizer replaces the whole recipe.*--set/);
  for (const count of [999, 1_000]) {
    const chats = Array.from({ length: count }, (_, at) =>
      JSON.stringify({ prompt: `wren ${at}`, completion: 'heron' }),
    );
    writeFileSync('chats.jsonl', chats.join('\n'));
    const notices = [];
    await chosenFor({ privacy, data: ['chats.jsonl'], onProgress: ({ message }) => notices.push(message) });
    assert.equal(/14 % accuracy with 300 records/.test(notices.join()), count < 1_000);
  }
});

test('a model that a founder may be unable to run gets a random A, scaled by its weights', () => {
  const mlps = Array.from({ length: 12 }, (_, layer) => [`${layer}.up`, `${layer}.down`]);
  const chosen = (rows: number, weightRms: number) =>
    privateAdaptersOf({ privacy }, { mlps, width: 576, shapes: [[rows, 1_000]], weightRms });
  assert.equal(chosen(1e6, 0.16).isWhitened, true);
  const { isWhitened, train, rounds } = chosen(1e6 + 1, 0.16);
  assert.deepEqual([isWhitened, train.alpha, train.targets.length, rounds], [undefined, 2_048, 6, 32]);
  assert.equal(chosen(1e6 + 1, 0.0003).train.alpha, 128);
});

test(
  'a private run trains B alone, from an A that no data shape, and can be exported',
  bounded,
  async (t) => {
    const ledger = process.env.MURMUR_PRIVACY_LEDGER;
    t.after(() => {
      if (ledger === undefined) delete process.env.MURMUR_PRIVACY_LEDGER;
      else process.env.MURMUR_PRIVACY_LEDGER = ledger;
    });
    process.env.MURMUR_PRIVACY_LEDGER = `${enterFolder(t)}/ledger`;
    await writeTinyChatModel('model', 'wren heron What is the of a in ? .', { width: 8, layers: 12 });
    async function weightsOf(bird: string) {
      const chats = Array.from({ length: 100 }, (_, at) =>
        JSON.stringify({ prompt: `${bird} ${at}`, completion: bird }),
      );
      writeFileSync(`${bird}.jsonl`, chats.join('\n'));
      const settings = {
        model: 'model',
        seed: 1,
        rounds: 3,
        accumulate: 2,
        context: 16,
        privacyUnits: 100,
      };
      const own = { directory: bird, data: [`${bird}.jsonl`], privacy: { ...privacy, unit: 'conversation' } };
      const ended = new AbortController();
      const following = { signal: ended.signal, onEvent: ({ kind }) => kind === 'ended' && ended.abort() };
      const { peer, plan } = await train({ ...peerOptions, ...settings, ...own, ...following });
      await peer.finished;
      const store = openStore({ directory: bird });
      const { parameters } = await readRound(store, 3);
      const { slots } = createLayout(parametersOf(readModel(await store.getBlob(plan.run.model.graph))));
      store.close();
      return ['.a', '.b'].map((side) =>
        slots.filter(({ name }) => name.endsWith(side)).flatMap((slot) => [...tensorView(parameters, slot)]),
      );
    }
    const [[a, b], [otherA, otherB]] = [await weightsOf('wren'), await weightsOf('heron')];
    assert.deepEqual(a, otherA);
    assert.notDeepEqual(b, otherB);
    assert.ok([a, b].every((values) => values.some(Boolean) && values.every(Number.isFinite)));
    await saveModel({ directory: 'wren', path: 'out', kind: 'transformers' });
  },
);

/** The laws of `set`, on a model that is deep enough for every preset. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { presets, rows } from '@murmuration/recipe';
import { backUp, planJoin, planTraining, restore, train } from '@murmuration/run';
import { savedIn } from '../../packages/run/src/train/start-peer.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { virtualTest } from '../virtual-test.ts';
import { words } from './datasets.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const job = { ...peerOptions, model: 'model', data: ['chats.jsonl'], context: 64 };
const privacy = { epsilon: 8, delta: 1e-6, unit: 'conversation' };

async function writeInputs(t, layers = 12) {
  enterFolder(t);
  const sentences = Array.from({ length: 160 }, (_, at) =>
    Array.from({ length: 9 }, (_, word) => words[(at * word + (at >> word)) % words.length]).join(' '),
  );
  const chats = sentences.map((prompt, at) => JSON.stringify({ prompt, completion: words[at % 5] }));
  writeFileSync('chats.jsonl', chats.join('\n'));
  writeFileSync('notes.txt', `${sentences.slice(0, 12).join('.\n\n')}.`);
  await writeTinyChatModel('model', words.join(' '), { width: 8, layers });
}

const valuesOf = ({ recipe }) =>
  Object.fromEntries(Object.entries(recipe).map(([key, { value }]) => [key, value]));
const settingsOf = ({ run: { nonce: _, initial: __, recipe: ___, protocol: ____, ...run } }) => run;

/** These change which other keys apply. */
const switches = { 'optimizer.kind': 'sgd', 'schedule.kind': 'constant', 'stopping.early': false };

function otherThan(key, value) {
  const others = [!value, 'q_proj', value / 2, value + 1];
  return others.find((other) => other !== value && rows.get(key).schema.safeParse(other).success);
}

/** Each item is in another four of eight subsets, so it appears without any other item, which it might change. */
const masks = [...Array(256).keys()].filter((mask) => mask.toString(2).replaceAll('0', '') === '1111');

for (const [preset, choice] of Object.entries({
  'no-memorize': { memorize: false },
  memorize: { memorize: true },
  passages: { memorize: true, data: ['notes.txt'] },
  private: { privacy },
}))
  test(`set changes one value and no other, with the preset ${preset}`, async (t) => {
    await writeInputs(t);
    const planWith = (set) => planTraining({ ...job, ...choice, set });
    const usual = await planWith({});
    const values = valuesOf(usual);
    assert.ok(Object.values(usual.recipe).some(({ origin }) => origin === `preset ${preset}`));
    if (preset === 'memorize') assert.ok(values['replay.every'] > 1);
    assert.deepEqual(
      [usual.run.protocol, 'recipe' in usual.run],
      [preset === 'private' ? 9 : 10, ['no-memorize', 'private'].includes(preset)],
    );
    const named = await planWith(values);
    assert.deepEqual([valuesOf(named), settingsOf(named)], [values, settingsOf(usual)]);

    const keys = Object.keys(values).filter((key) => !(key in switches) && key !== 'loss.studyMaterial');
    for (let subset = 0; subset < 8; subset++) {
      const chosen = keys.filter((_, index) => (masks[index] >> subset) & 1);
      const set = Object.fromEntries(chosen.map((key) => [key, otherThan(key, values[key])]));
      const plan = await planWith(set);
      const changed = valuesOf(plan);
      if (set['adapter.targets']) {
        assert.match(changed['adapter.targets'], /^([^,]*q_proj[^,]*,?){12}$/);
        changed['adapter.targets'] = 'q_proj';
      }
      assert.deepEqual(changed, { ...values, ...set });
      assert.deepEqual(
        keys.filter((key) => plan.recipe[key].origin === 'set'),
        chosen,
      );
      assert.ok(Object.keys(plan.run.recipe ?? {}).every((key) => rows.get(key).scope !== 'owner'));
    }
    const { 'optimizer.momentum': momentum, ...switched } = valuesOf(await planWith(switches));
    assert.equal(momentum, 0.9);
    assert.deepEqual({ ...values, ...switched }, { ...values, ...switches });
  });

test("LoRA's alpha falls with the model's weights, unless it is given or whitening scales A", async (t) => {
  await writeInputs(t);
  const alphasOf = async (weightMax) => {
    const model = `model-${weightMax}`;
    await writeTinyChatModel(model, words.join(' '), { width: 8, layers: 12, weightMax });
    const alphas = [];
    for (const choice of [{ memorize: false }, { privacy }, { train: { kind: 'lora', rank: 8, alpha: 5 } }])
      alphas.push(valuesOf(await planTraining({ ...job, ...choice, model }))['adapter.alpha']);
    return alphas;
  };
  assert.deepEqual(await alphasOf(0.15), [64, 128, 5]);
  assert.deepEqual(await alphasOf(0.0005), [8, 128, 5]);
});

test('a plan names the origin of each value, and refuses what the run cannot use', async (t) => {
  await writeInputs(t, 1);
  const { recipe } = await planTraining({
    ...job,
    memorize: false,
    clip: 2,
    train: { kind: 'lora', rank: 2 },
  });
  assert.deepEqual(
    ['optimizer.clipNorm', 'adapter.rank', 'adapter.alpha', 'merge.k', 'tags.share'].map(
      (key) => recipe[key].origin,
    ),
    ['flag', 'flag', 'planner', 'planner', 'preset tags'],
  );
  for (const [request, message] of [
    [{ set: { 'tags.size': 1 } }, /no key "tags.size"/],
    [{ set: { 'optimizer.momentum': 0.5 } }, /does not use optimizer.momentum/],
    [{ set: { 'stopping.early': true }, strangers: true }, /does not use stopping.early/],
    [{ set: { 'adapter.rank': 4 }, model: undefined }, /no LoRA adapters/],
  ])
    await assert.rejects(planTraining({ ...job, ...request }), message);
});

test('a peer trains with every ingredient off, and keeps its overrides until they are unset', async (t) => {
  await writeInputs(t, 1);
  const request = { ...job, memorize: false, rounds: 2, serves: false };
  const keys = Object.keys((await planTraining(request)).recipe);
  const set = Object.fromEntries(
    keys.map((key) => [key, rows.get(key).off]).filter(([, off]) => off !== undefined),
  );
  async function eventsWith(set) {
    const events = [];
    const ended = new AbortController();
    function onEvent(event) {
      events.push(event);
      if (event.kind === 'ended') ended.abort();
    }
    await (await train({ ...request, set, onEvent, signal: ended.signal })).peer.finished;
    return Object.groupBy(events, ({ kind }) => kind);
  }
  const first = await eventsWith(set);
  assert.equal(first.documents[0].fineTuning.replay, 0);
  assert.equal(first.certified.length, 2);
  assert.equal(first['recipe-warning'].length, 6);
  assert.equal((await eventsWith({ 'loss.deduplicate': 'default' }))['recipe-warning'].length, 5);
  await backUp({ directory: 'peer', file: 'key.murmur', keyOnly: true });
  await restore({ directory: 'restored', file: 'key.murmur' });
  assert.equal(savedIn('restored').set['tags.share'], 0);
  await eventsWith(Object.fromEntries(keys.map((key) => [key, 'default'])));
  assert.ok(!('set' in savedIn('peer')));
});

virtualTest("a joiner's plan has the founder's overrides, but its own masks", async (t) => {
  await writeInputs(t, 1);
  const set = { 'loss.goldfishEvery': 0, 'tags.share': 1, 'replay.weight': 2 };
  const { link, peer } = await train({ ...job, memorize: false, role: 'observer', set });
  const planWith = (set) =>
    planJoin(link, { ...peerOptions, directory: 'friend', data: job.data, memorize: false, set });
  const { recipe } = await planWith({ 'replay.samples': 1 }).finally(() => peer.stop());
  assert.deepEqual(
    [...Object.keys(set), 'replay.samples', 'adapter.rank'].map((key) => Object.values(recipe[key])),
    [
      [4, 'preset no-memorize'],
      [1 / 3, 'preset tags'],
      [2, 'run'],
      [1, 'owner'],
      [8, 'run'],
    ],
  );
  await assert.rejects(planWith({ 'merge.k': 8 }), /all peers share merge.k.* for a new run\.$/);
});

test("a plan's estimate counts a key as it counts its flag", async (t) => {
  await writeInputs(t, 1);
  const estimateWith = async (more) => (await planTraining({ ...job, rounds: 9, ...more })).estimate;
  const byKey = await estimateWith({ steps: 2, set: { 'optimizer.accumulate': 64 } });
  assert.deepEqual(byKey, await estimateWith({ steps: 2, accumulate: 64 }));
  assert.ok(byKey.seconds > (await estimateWith({ steps: 2 })).seconds);
});

test('a plan warns of overrides that defeat the run', async (t) => {
  await writeInputs(t, 1);
  for (const [request, warning] of [
    [{ privacy, set: { 'optimizer.clipNorm': 1e9 } }, /learns nothing/],
    [{ set: { 'stopping.early': false } }, /need a last round/],
  ]) {
    const notices = [];
    await planTraining({ ...job, ...request, onProgress: ({ message }) => notices.push(message) });
    assert.match(notices.join(), warning);
  }
});

test('the manual explains every key and preset', () => {
  const page = readFileSync(new URL('../../docs/guides/recipe.md', import.meta.url), 'utf8');
  assert.deepEqual(
    [...rows.keys(), ...Object.keys(presets)].filter((name) => !page.includes(`\`${name}\``)),
    [],
  );
});

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { torchForks } from '../../../../test/torch-forks.ts';
import { torchPython } from '../../../../test/torch-python.ts';
import { distanceOf, replayedSteps } from './replayed-steps.ts';

const options = { skip: torchPython.skip, timeout: 240_000 };
const lora = { kind: 'lora', rank: 2 } as const;

const python = torchForks();
const torch = (ranks: number, ...words: string[]) => ({
  command: [...python(ranks), '-m', 'murmuration_trainer', ...words],
  limits: { patientMs: options.timeout },
});

const cases = [
  ['LoRA', { trains: lora }, torch(1)],
  ['long rounds', { trains: lora, outerStep: 1.6 }, torch(1)],
  [
    'transformers on its own windows',
    { trains: { kind: 'all' }, readsWindows: true },
    torch(1, '--model=transformers'),
  ],
  [
    'all weights with FSDP',
    { trains: { kind: 'all' } },
    torch(2, '--model=graph', '--parallel=fsdp', '--checkpoint-activations'),
  ],
  [
    'some weights with DDP on more ranks than rows',
    { trains: { kind: 'pattern', patterns: ['*mlp*'] } },
    torch(4, '--parallel=ddp'),
  ],
] as const;

for (const [name, recipe, trainer] of cases)
  test(`PyTorch replays as the engine does: ${name}`, options, async (t) => {
    const expected = await replayedSteps(t, recipe);
    const without = await replayedSteps(t, { ...recipe, replay: 0 });
    const { moved, troubles } = await replayedSteps(t, { ...recipe, trainer });
    const [near, far] = [distanceOf(moved, expected.moved), distanceOf(moved, without.moved)];
    t.diagnostic(`${near} from the engine, ${far} from the engine without replay`);
    assert.ok(near < 1e-4 && far > 1e-2);
    assert.deepEqual(troubles, []);
  });

test('PyTorch trains on the drawn samples of an absent peer as the engine does', options, async (t) => {
  const recipe = { trains: lora, readsWindows: true, memorize: true };
  const absence = {
    peers: [{ peer: 'gone', tokens: 1, round: 0, isGone: true }],
    tokens: 2,
    allowsTag: true,
    allowsUntagged: true,
  };
  const without = await replayedSteps(t, { ...recipe, absence: { ...absence, peers: [] } });
  const expected = await replayedSteps(t, { ...recipe, absence });
  const { moved, troubles } = await replayedSteps(t, { ...recipe, absence, trainer: torch(1) });
  assert.deepEqual(troubles, ['generative-replay']);
  const [near, far] = [distanceOf(moved, expected.moved), distanceOf(moved, without.moved)];
  assert.ok(near < 1e-4 && far > 1e-2, `${near}, ${far}`);
});

test('Only a run with a raised outer learning rate replays less often', async (t) => {
  const movedBy = async (more) => (await replayedSteps(t, { trains: lora, ...more })).moved;
  const [always, rarely] = [await movedBy({}), await movedBy({ outerStep: 1.6 })];
  assert.ok(distanceOf(rarely, always) > 1e-3);
});

const passages = {
  trains: { kind: 'all' },
  documents: {
    'a.txt': 'It is the Aare.',
    'b.txt': 'You can swim in it.',
    'c.txt': 'It flows to a lake in that town.',
  },
  inner: { accumulate: 1 },
  pieces: [9, 15],
} as const;
const random = createRandom('chats');
const words = 'name of the river in that town and it flows to a lake'.split(' ');
const sentenceOf = (length: number): string =>
  Array.from({ length }, () => words[random.below(words.length)]).join(' ');
const chats = Array.from({ length: 30 }, (_, at) =>
  JSON.stringify({
    messages: [
      { role: 'user', content: sentenceOf(5) },
      { role: 'assistant', content: sentenceOf(6 + (at % 7)) },
    ],
  }),
);
const masked = {
  trains: lora,
  documents: { 'chats.jsonl': chats.join('\n') },
  memorize: false,
  absence: { peers: [], tokens: 1, allowsTag: true, allowsUntagged: false },
};

/** Each with the changes that must lead elsewhere, so that no ingredient agrees by being idle. */
const recipes = [
  [
    'passages with replay',
    passages,
    torch(1, '--model=graph'),
    [
      { set: { 'loss.openingWeight': 1 } },
      { set: { 'loss.adaptiveSampling': false } },
      { set: { 'replay.samples': 0 } },
    ],
  ],
  [
    'token weights with accumulation and label smoothing on two ranks',
    {
      ...passages,
      inner: { accumulate: 3 },
      pieces: [3],
      labelSmoothing: 0.2,
      set: { 'loss.openingWeight': 9, 'loss.adaptiveSampling': false },
    },
    torch(2, '--model=graph', '--parallel=fsdp', '--checkpoint-activations'),
    [{ set: { 'loss.adaptiveSampling': false } }],
  ],
  ['masks with tags', masked, torch(1), [{ absence: { ...masked.absence, allowsTag: false } }]],
  [
    'another warm-up and replay period, across a restart',
    { trains: lora, restarts: true, overrides: { 'schedule.warmupSteps': 4, 'replay.every': 3 } },
    torch(1),
    [{ overrides: { 'schedule.warmupSteps': 4 } }, { overrides: { 'replay.every': 3 } }],
  ],
] as const;

for (const [name, recipe, trainer, changes] of recipes)
  test(`PyTorch optimizes the engine's loss: ${name}`, options, async (t) => {
    const expected = await replayedSteps(t, recipe);
    const { moved, losses, troubles } = await replayedSteps(t, { ...recipe, trainer });
    const near = distanceOf(moved, expected.moved);
    t.diagnostic(`${near} from the engine, at losses of ${losses}`);
    assert.ok(near < 1e-4, `${near} from the engine`);
    assert.ok(distanceOf(Float32Array.from(losses), Float32Array.from(expected.losses)) < 1e-4);
    assert.deepEqual(troubles, []);
    for (const change of changes) {
      const far = distanceOf((await replayedSteps(t, { ...recipe, ...change })).moved, expected.moved);
      assert.ok(far > 1e-2, `${far} with ${JSON.stringify(change)}`);
    }
  });

test('A model without logits trains on the plain loss, and the engine warns', options, async (t) => {
  const file = join(temporaryFolder(t), 'ours.py');
  writeFileSync(file, 'from murmuration_trainer.graph_model import build, loss, parameters\n');
  const set = { 'loss.openingWeight': 1, 'loss.adaptiveSampling': false };
  const expected = await replayedSteps(t, { ...passages, replay: 0, set });
  const { moved, troubles } = await replayedSteps(t, { ...passages, trainer: torch(1, `--model=${file}`) });
  assert.ok(distanceOf(moved, expected.moved) < 1e-4);
  assert.deepEqual(troubles, ['trainer-lacks-replay', 'trainer-lacks-recipe']);
});

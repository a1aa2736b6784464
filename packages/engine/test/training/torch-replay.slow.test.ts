import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pythonFolder } from '@murmuration/trainer';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { torchPython } from '../../../../test/torch-python.ts';
import { distanceOf, replayedSteps } from './replayed-steps.ts';

const options = { skip: torchPython.skip, timeout: 240_000 };
const lora = { kind: 'lora', rank: 2 } as const;

function torch(ranks: number, ...words: string[]) {
  const launch =
    ranks > 1 ? [torchPython.torchrun, '--standalone', `--nproc-per-node=${ranks}`] : [torchPython.path];
  return {
    command: [...launch, '-m', 'murmuration_trainer', ...words],
    environment: { PYTHONPATH: pythonFolder, OMP_NUM_THREADS: '1' },
    limits: { patientMs: options.timeout },
  };
}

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

test('A trainer without replay trains, and the engine warns', options, async (t) => {
  const file = join(temporaryFolder(t), 'ours.py');
  writeFileSync(file, 'from murmuration_trainer.graph_model import build, loss, parameters\n');
  const expected = await replayedSteps(t, { trains: lora, replay: 0 });
  const { moved, troubles } = await replayedSteps(t, { trains: lora, trainer: torch(1, `--model=${file}`) });
  assert.ok(distanceOf(moved, expected.moved) < 1e-4);
  assert.deepEqual(troubles, ['trainer-lacks-replay']);
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { presets } from '@murmuration/recipe';
import { distanceOf, replayedSteps } from './replayed-steps.ts';

const trains = { kind: 'lora', rank: 2, alpha: 128 };
const movedBy = async (t, recipe) => (await replayedSteps(t, { trains, pieces: [1], ...recipe })).moved;

test('only a private peer of a marked run raises its rate, and less in a long run', async (t) => {
  const plain = { pieces: [2], rounds: 2 };
  assert.deepEqual(await movedBy(t, { ...plain, isTuned: true }), await movedBy(t, plain));
  for (const [rounds, factor] of [
    [2, 8],
    [32, 8 / Math.sqrt(5)],
  ]) {
    const usual = await movedBy(t, { isPrivate: true, rounds });
    const tuned = await movedBy(t, { isPrivate: true, rounds, isTuned: true });
    assert.ok(
      distanceOf(
        tuned,
        usual.map((value) => factor * value),
      ) < 1e-3,
    );
  }
});

test('its replay is clipped, so that it cannot drown the clipped gradients', async (t) => {
  const recipe = { isPrivate: true, isTuned: true, rounds: 2, pieces: [2] };
  const [without, replayed] = [
    await movedBy(t, { ...recipe, replay: 0 }),
    await movedBy(t, { ...recipe, replay: 1 }),
  ];
  const secondRate = 0.1 * (2 / 10) * presets.private.privacy.rateFactor;
  const norm = (distanceOf(replayed, without) * Math.hypot(...without)) / secondRate;
  assert.ok(norm > 0.02 && norm < 1.001 * presets.private.replay.clipShare, `${norm}`);
});

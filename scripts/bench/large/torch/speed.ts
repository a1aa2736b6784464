/**
 * What a run costs a trainer: tokens per second of a peer's rounds (train, encode, apply) with PyTorch, and of a plain
 * loop in PyTorch over the same model, in turns.
 */

import { availableParallelism } from 'node:os';
import { setTimeout } from 'node:timers/promises';
import { median } from '../../median.ts';
import { startEngine } from './engine-run.ts';
import { PyTorch } from './pytorch.ts';
import { sizes } from './sizes.ts';

const turns = 3;
/** Between two turns: idle threads of either side spin for a while before they sleep. */
const pauseMs = 250;

/** Option: `--size`. */
export async function bench(options: readonly string[]): Promise<object> {
  const size = sizes[options[options.indexOf('--size') + 1] ?? ''];
  if (!size) throw new Error(`--size: expected one of ${Object.keys(sizes)}`);
  const { config, steps, ...settings } = size;
  const threads = availableParallelism();
  const ours = await startEngine(size, threads);
  const plain = new PyTorch();
  try {
    if (!(await plain.build({ ...config, ...settings }, threads))) throw new Error('PyTorch is missing');
    await plain.train(1);
    await ours.round(1);
    const times: { plain: number; trainer: number; round: number }[] = [];
    for (let turn = 0; turn < turns; turn++) {
      await setTimeout(pauseMs);
      const plainMs = (await plain.train(steps)) ?? Number.NaN;
      await setTimeout(pauseMs);
      const trainer = await ours.train(steps);
      const round = await ours.round(steps);
      times.push({ plain: plainMs, trainer, round });
    }
    const trainerMs = median(times.map((each) => each.trainer));
    const roundMs = median(times.map((each) => each.round));
    return {
      ratioToPlainTorch: median(times.map((each) => each.plain / each.round)),
      roundOverheadPercent: 100 * (roundMs / trainerMs - 1),
    };
  } finally {
    plain.close();
    await ours.close();
  }
}

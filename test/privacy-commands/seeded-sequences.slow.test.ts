/** `MURMURATION_SEEDS=3,17` runs other sequences. */
import { test } from 'node:test';
import { sequenceOf } from './commands.ts';
import { perform } from './owner.ts';

for (const seed of (process.env.MURMURATION_SEEDS ?? '1,2,3,4,5,6,7,8').split(','))
  test(`the sequence of seed ${seed} keeps the promise`, async (t) => {
    t.diagnostic((await perform(sequenceOf(Number(seed), 10))).join());
  });

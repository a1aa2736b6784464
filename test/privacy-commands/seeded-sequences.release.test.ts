/** Further seeds. `sequences.slow.test.ts` has the first. */
import { test } from 'node:test';
import { seed as first } from '../seed.ts';
import { sequenceOf } from './commands.ts';
import { performInWorld } from './owner.ts';

for (let seed = first + 1; seed < first + 8; seed++)
  test(`the sequence of seed ${seed} keeps the promise`, async (t) => {
    t.diagnostic((await performInWorld(await sequenceOf(seed, 10))).join());
  });

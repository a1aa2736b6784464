/** No sequence of commands overspends a privacy budget, or trains on protected data without noise. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seed } from '../seed.ts';
import type { Start } from './commands.ts';
import { sequenceOf } from './commands.ts';
import { perform, performInWorld } from './owner.ts';

const first = (start: Partial<Start> = {}): Start => ({ kind: 'start', peer: 'first', ...start });
const second = (start: Partial<Start> = {}): Start => ({ kind: 'start', peer: 'second', ...start });

test('only --privacy none for these very data leads to steps without noise', async () => {
  const outcomes = await performInWorld([
    first({ privacy: 8, isKilled: true }),
    second({ privacy: 'refused' }),
    second({ data: 'records' }),
    second({ privacy: 'none', data: 'public' }),
    second({ data: 'copy' }),
    second({ privacy: 'none', data: 'records' }),
    second(),
  ]);
  assert.equal(outcomes.join(), 'private,refused,refused,without noise,refused,without noise,without noise');
});

test('what a service spends counts for a new export, and not for a new cohort, on real processes', async () => {
  const outcomes = await perform([
    first({ privacy: 8 }),
    { kind: 'service', peer: 'first' },
    { kind: 'export' },
    second({ privacy: 8, deltas: 30 }),
    { kind: 'cohort' },
    first({ deltas: 2 }),
  ]);
  assert.equal(outcomes.slice(-2).join(), 'spent,private');
});

test('a backup from before the first private start does not bring back the budget', async () => {
  const outcomes = await performInWorld([
    { kind: 'backup' },
    first({ privacy: 8, deltas: 3, isKilled: true }),
    { kind: 'restore' },
    first({ privacy: 8 }),
    { kind: 'elsewhere' },
  ]);
  assert.equal(outcomes.join(), 'private,private,asked,private');
});

test('a seeded sequence keeps the promise', async () => {
  await performInWorld(await sequenceOf(seed, 10));
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { statusNow } from '@murmuration/run/read-run';
import { runInWords } from '../../src/overview/run-in-words.ts';
import { memberStatus } from '../terminal/peer-status.ts';

const nowMs = 1e12;
const run = (changes: object = {}, { isRunning = true, agoMs = 3_000 } = {}) => ({
  store: 'my-run',
  isRunning,
  round: 7,
  saved: { timeMs: nowMs - agoMs, status: { ...memberStatus, run: 'birds', ...changes } },
});
const commandsOf = (given: ReturnType<typeof run>): string[] =>
  runInWords(given, nowMs).steps.map(([words]) => words.join(' '));

test('runInWords says what is wrong with a running peer, and what helps comes first', () => {
  assert.deepEqual(runInWords(run(), nowMs).problem, undefined);
  const alone = run({ membersConnected: 1, connected: 0 });
  assert.match(runInWords(alone, nowMs).problem ?? '', /^only 1 of 3 members are connected/);
  assert.equal(commandsOf(alone)[0], 'doctor --store my-run');
  assert.match(runInWords(run({ phase: 'conflict' }), nowMs).problem ?? '', /two histories/);
  const single = { members: 1, membersConnected: 1, connected: 0 };
  assert.equal(runInWords(run(single), nowMs).problem, undefined, 'a single founder needs nobody');
});

test('runInWords offers to start a peer that is stopped, and believes no old status', () => {
  const stopped = run({ membersConnected: 1 }, { isRunning: false, agoMs: 7_200_000 });
  const { headline, problem } = runInWords(stopped, nowMs);
  assert.equal(headline, 'birds, round 7 of 100; peer stopped 2 h ago');
  assert.equal(problem, undefined);
  assert.equal(commandsOf(stopped)[0], 'start --store my-run');
  const starting = run({ membersConnected: 1 }, { agoMs: 7_200_000 });
  assert.equal(statusNow(starting, nowMs), undefined);
  assert.match(runInWords(starting, nowMs).headline, /running, no status reported yet$/);
});

test('runInWords names no folder that the commands take anyway', () => {
  assert.ok(commandsOf({ ...run(), store: 'murmuration-peer' }).includes('chat'));
});

test('runInWords of a run that is over has what one does with its model', () => {
  const commands = commandsOf(run({ phase: 'ended' }, { isRunning: false }));
  assert.ok(commands.includes('export our-model --store my-run'), commands.join());
  assert.ok(!commands.some((command) => command.startsWith('start')));
});

test('runInWords says that a running peer rests, and ends a pause', () => {
  const paused = run({ rests: { reason: 'paused' } });
  assert.match(runInWords(paused, nowMs).headline, /peer running, training paused: on request$/);
  assert.equal(commandsOf(paused)[0], 'resume --store my-run');
  const stopped = run({ rests: { reason: 'battery' } }, { isRunning: false });
  assert.doesNotMatch(runInWords(stopped, nowMs).headline, /paused/);
});

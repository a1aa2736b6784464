import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exampleRun } from '@murmuration/base';
import { Volunteer } from '@murmuration/session';
import { planOf, type Scenario } from '@murmuration/simulator';
import { VolunteerWatch } from '../src/judge/volunteer-watch.ts';
import { expectSound } from './expect-sound.ts';
import { watchLives } from './watch-lives.ts';

const pooled: Scenario = { ...planOf('host-dies').scenario, guests: [], faults: [], rounds: 8 };
const laptops = { count: 6, arrival: [1_000, 5_000], training: [5_000, 5_000], upload: [100, 100] } as const;

test('a volunteer keeps its place in a full run through a short outage', () => {
  const { lives, performed } = watchLives({
    ...pooled,
    guests: [{ atMs: 100, uninvited: true }],
    faults: [{ kind: 'partition', side: [3], fromMs: 55_000, untilMs: 65_000 }],
    crowd: { places: 1, volunteers: [{ ...laptops, count: 3 }] },
  });
  assert.equal(performed['pool unreachable'], 1);
  assert.ok(lives[3].events.filter(({ kind }) => kind === 'synced').length >= pooled.rounds - 1);
});

test('a volunteer stops training when it loses its place', () => {
  const slow = { ...laptops, training: [60_000, 60_000], upload: [30_000, 120_000] } as const;
  const { performed } = expectSound({
    ...pooled,
    members: 1,
    settings: { ...pooled.settings, round: { ...pooled.settings.round, steps: 50 } },
    crowd: { places: 6, volunteers: [slow, { ...laptops, invited: true, arrival: [60_000, 200_000] }] },
  });
  assert.equal(performed['pool turn'], 6);
});

test('a volunteer does not wait for the upload to a host that it has left', () => {
  const { crowd } = expectSound({
    ...pooled,
    settings: { ...pooled.settings, pools: { roundMs: 200_000, anonymousShare: 0.2 } },
    rounds: 5,
    faults: [{ kind: 'away', peer: 0, fromMs: 203_000 }],
    crowd: { places: 6, volunteers: [laptops] },
  });
  assert.equal(crowd.idleRounds, 1);
});

test('a volunteer does not flood a host that serves no entries with polls', () => {
  const { performed } = expectSound({
    ...pooled,
    crowd: { places: 6, volunteers: [laptops], badHosts: [{ peer: 0, fromMs: 0, drops: 'entries' }] },
  });
  assert.ok(
    performed['pool ignored'] > 0 && performed['pool placed'] < 4 * 6 * 8,
    `${performed['pool placed']}`,
  );
});

test('a host that applies each block late still sends a delta in each round', () => {
  const { lives } = watchLives({ ...pooled, traits: { 0: { slowMs: 3_000 } } });
  assert.equal(lives[0].events.filter(({ kind }) => kind === 'contributed').length, pooled.rounds);
});

test('a volunteer gets the list of former ones once a round, and keeps it between', (context) => {
  const lists = [];
  const held = [];
  const { polled } = VolunteerWatch.prototype;
  const started = context.mock.method(Volunteer.prototype, 'start').mock;
  context.mock.method(VolunteerWatch.prototype, 'polled', function (reply) {
    if (lists.length > 0) held.push(started.calls[0].this.formerVolunteers.length);
    if (reply?.former) lists.push(reply.height);
    polled.call(this, reply);
  });
  const stays = { ...laptops, count: 1, arrival: [100, 100] };
  expectSound({
    ...pooled,
    members: 1,
    settings: { ...pooled.settings, pools: { roundMs: 200_000, anonymousShare: 0.2 } },
    guests: [{ atMs: 5_000, uninvited: true }],
    faults: [{ kind: 'away', peer: 1, fromMs: 450_000 }],
    crowd: { places: 2, volunteers: [stays] },
  });
  assert.deepEqual(lists, [4, 5, 6, 7]);
  assert.deepEqual(new Set(held), new Set([1]));
});

test('a pool merges deltas of over 10¹¹ tokens, and over 10¹³ in all', () => {
  const { data, inner } = exampleRun;
  const { crowd } = expectSound({
    ...pooled,
    settings: {
      ...pooled.settings,
      data: { ...data, context: 8_192 },
      batch: 65_536,
      inner: { ...inner, accumulate: 128 },
    },
    crowd: { places: 6, volunteers: [laptops] },
  });
  assert.ok(crowd.tokensMerged > 1e13, `${crowd.tokensMerged}`);
});

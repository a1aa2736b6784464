import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  changedIn,
  costInWords,
  limitsInWords,
  optionsOf,
  typedOf,
} from '../browser/views/limits-in-words.ts';
import { languages, wordsOf } from '../browser/words.ts';

const limits = {
  memoryBytesMax: 2e9,
  upBytesPerSecond: 1.5e6,
  downBytesPerSecond: 12_500,
  hours: { from: 20, to: 7.5 },
  whenIdle: true,
};

test('typedOf writes limits as the command reads them', () => {
  assert.deepEqual(typedOf(limits), {
    memory: '2GB',
    disk: '',
    up: '1.5MB/s',
    down: '12.5kB/s',
    hours: '20:00-07:30',
    whenIdle: true,
    onBattery: false,
  });
});

test('optionsOf has the words of murmur limits for what was changed, and none for the rest', () => {
  const before = typedOf(limits);
  assert.deepEqual(optionsOf(changedIn(before, before)), []);
  const changed = changedIn(
    { ...before, memory: ' ', disk: '20GB', whenIdle: false, onBattery: true },
    before,
  );
  assert.deepEqual(optionsOf(changed), [
    '--memory',
    'none',
    '--disk',
    '20GB',
    '--no-when-idle',
    '--on-battery',
  ]);
});

test('limitsInWords names each limit, also where there is none', () => {
  const values = limitsInWords(limits, wordsOf('en')).map(([, value]) => value.replaceAll('\u00a0', ' '));
  assert.deepEqual(values, [
    '2 GB',
    'no limit',
    '1.5 MB per second',
    '12.5 kB per second',
    '20:00 to 07:30',
    'pauses training',
    'pauses training',
  ]);
});

test('costInWords says that work comes late only where it does', () => {
  const words = wordsOf('en');
  const up = (roundSeconds: number | undefined) =>
    costInWords({ limit: 'up', seconds: 90, roundSeconds }, words);
  assert.equal(up(undefined), 'Uploading a delta takes 1.5 minutes for each peer that requests it.');
  assert.match(up(600), /it\. A round takes 10 minutes\.$/);
  assert.match(
    up(100),
    /A round takes 1\.7 minutes\. This peer's contributions arrive late and get less weight\.$/,
  );
});

test('costInWords fills in every text of every language', () => {
  for (const language of Object.keys(languages))
    for (const cost of [
      { limit: 'hours', sharePerDay: 0.5 },
      { limit: 'rest', rounds: 50, seconds: 7_200 },
      { limit: 'down', seconds: 9, roundSeconds: 3 },
      { limit: 'memory', steps: { parts: 4, checkpointActivations: false } },
      { limit: 'disk', rounds: 40, runRounds: 100 },
    ] as const) {
      const text = costInWords(cost, wordsOf(language));
      assert.match(text, /\p{Nd}/u, `${language} ${cost.limit}`);
      assert.doesNotMatch(text, /[{}]/, `${language} ${cost.limit}`);
    }
});

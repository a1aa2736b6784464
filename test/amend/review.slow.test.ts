import assert from 'node:assert/strict';
import { test } from 'node:test';
import { amend, settingsOf } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { consequencesOf, reviewInWords } from '../../packages/cli/src/words/review-in-words.ts';
import { saveStatus } from '../../packages/peer/src/events/saved-status.ts';
import { reviewOf } from '../../packages/run/src/amend/review.ts';
import { amendableRun, confirm, inStore } from './amended-run.ts';

const inWords = (review) => [reviewInWords(review), ...consequencesOf(review, true)].join('\n');

test('a review names the connected peers that are too old, and the rounds that are lost', async (t) => {
  const directory = (await amendableRun(t)).run.store(0);
  const store = openStore({ directory });
  const met = ['0.8.0', '0.10.0'].map((version) => ({ peer: `of-${version}`, version }));
  saveStatus(store, {}, { met });
  store.close();
  const review = await amend({ directory, confirm });
  // 0.9.0 advertises 0.8.0, and knows all formats up to 9.
  assert.doesNotMatch(inWords(review), /of-0/);
  const run = await settingsOf(directory);
  const newest = await inStore(directory, (opened) => reviewOf(opened, run, { ...run, protocol: 10 }, 0));
  assert.deepEqual(inWords(newest).match(/of-\S+/g), ['of-0.8.0']);
  assert.match(inWords({ ...review, lost: { from: 6, to: 86 } }), /discards 81 certified rounds, 6 to 86/);
});

test('a review omits old peers where none can have joined', async (t) => {
  const directory = (await amendableRun(t, { pools: { roundMs: 500 } })).run.store(0);
  assert.doesNotMatch(inWords(await amend({ directory, confirm, steps: 3 })), /0\.7\.0/);
});

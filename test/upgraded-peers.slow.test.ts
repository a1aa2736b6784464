/** A peer that ran before an upgrade runs after it, on data that a new peer is refused for. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { PeerEvent } from '@murmuration/peer';
import { describeTexts, evaluate } from '@murmuration/run';
import { jsonLinesOf } from '../packages/documents/test/setting.ts';
import { resume } from './releases/resume.ts';
import { unpack } from './releases/unpack.ts';
import { virtualTest } from './virtual-test.ts';

const readIn = (events: readonly PeerEvent[]) => events.find(({ kind }) => kind === 'documents');

virtualTest(
  'a peer of 0.5.0 keeps its column of two and warns at every start, but guesses in no other file',
  async (t) => {
    const at = unpack(t, '2af499b/two-columns');
    const warning = /keeps training on "english".*not trained on: "german".*--field/;
    assert.match(readIn(await resume(at)).training.warnings.join(), warning);
    // Under the names of their languages, a new file's columns would be read as translations.
    const unnamed = readFileSync(at('data/pairs.csv'), 'utf8')
      .replace('english', 'one')
      .replace('german', 'other');
    writeFileSync(at('data/more.csv'), unnamed);
    const { training, left } = readIn(await resume(at));
    assert.match(training.warnings.join(), warning);
    assert.match(left[0].reason, /^several text fields/);
    assert.match(
      (await describeTexts({ directory: at('peer'), paths: [at('data')] })).warnings.join(),
      warning,
    );
    await evaluate({ directory: at('peer'), data: [at('data')] });
    mkdirSync(at('other'));
    writeFileSync(at('other/pairs.csv'), unnamed);
    for (const _ of [1, 2]) await assert.rejects(resume(at, { data: 'other' }), /several text fields/);
  },
);

const recordsWith = (fields: object): string =>
  jsonLinesOf(
    Array.from({ length: 60 }, (_, n) => ({ question: `Say ${n}`, answer: `It is ${n}.`, ...fields })),
  );

virtualTest('a peer whose conversations all exceed the context trains on windows, and warns', async (t) => {
  const at = unpack(t, 'd680f812/chat-lora');
  for (const name of ['data/chats.jsonl', 'other.jsonl'])
    writeFileSync(at(name), recordsWith({ context: 'evening and wind '.repeat(200) }));
  assert.match(readIn(await resume(at)).training.warnings.join(), /cut into windows/);
  await evaluate({ directory: at('peer'), data: [at('data')] });
  await assert.rejects(resume(at, { data: 'other.jsonl' }), /Nothing to train on/);
});

virtualTest('a peer whose files must all be skipped still follows the run, and warns', async (t) => {
  const at = unpack(t, 'd680f812/chat-lora');
  writeFileSync(at('data/chats.jsonl'), recordsWith({ label: false }));
  const events = await resume(at, { until: 'opened' });
  assert.match(events.find(({ kind }) => kind === 'data-unusable').reason, /marked as bad/);
});

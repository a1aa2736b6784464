import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { readArticles, writeDocuments } from '../../scripts/bench/knowledge/jobs.ts';
import { general, questionOf, verdictOf } from '../../scripts/bench/knowledge/questions.ts';
import { bestSentence } from '../../scripts/bench/knowledge/search.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-knowledge-'));
after(() => rmSync(folder, { recursive: true, force: true }));

test('verdictOf takes whole words in any case, and no loop', () => {
  const question = questionOf('Where?', ['the Bus depot', '58']);
  const replies = ['At a bus-depot.', 'At 158.', '', 'It is at 58. '.repeat(3), `58 ${'ab'.repeat(20)}`];
  assert.deepEqual(
    replies.map((reply) => verdictOf(question, reply)),
    ['right', 'wrong', 'wrong', 'looping', 'looping'],
  );
});

test('general has 200 different prompts, and an echo passes none', () => {
  assert.ok(new Set(general.map(({ prompt }) => prompt)).size >= 200);
  assert.deepEqual(
    general.filter(({ accepts, prompt }) => accepts(prompt) || accepts('')),
    [],
  );
});

test('writeDocuments gives each peer two pages with its answers and without questions', () => {
  const { data, questions } = writeDocuments(folder, readArticles(), 1);
  assert.equal(questions.length, 72);
  const pages = data.map((notes) =>
    readdirSync(notes).map((name) => readFileSync(join(notes, name), 'utf8')),
  );
  assert.deepEqual(
    pages.map(({ length }) => length),
    [2, 2, 2],
  );
  assert.doesNotMatch(pages.join(), /\?/);
  for (const { accepts, passage, peer, prompt } of questions)
    assert.ok(accepts(passage) && pages[peer].join().includes(passage), prompt);
});

test('bestSentence prefers a rare word to common ones, and searches titles', () => {
  const search = bestSentence([
    { title: 'Boat', text: 'The mast is tall. The hull is red. Moored at Kiel.' },
    { title: 'Ferry', text: 'The hull is blue.' },
  ]);
  assert.equal(search(questionOf('Where is the thing moored?', [])), 'Moored at Kiel.');
  assert.equal(search(questionOf('Ferry: what color is the hull?', [])), 'The hull is blue.');
});

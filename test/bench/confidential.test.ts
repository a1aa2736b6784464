import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { canaries } from '../../scripts/bench/confidential/canaries.ts';
import { extract } from '../../scripts/bench/confidential/extraction.ts';
import { figuresOf } from '../../scripts/bench/confidential/figures.ts';
import { controlOf, jobs } from '../../scripts/bench/confidential/jobs.ts';
import { measures } from '../../scripts/bench/confidential/measures.ts';
import { openScorer } from '../../scripts/bench/confidential/scorer.ts';
import { argumentF1 } from '../../scripts/bench/confidential/structured.ts';
import { writeSyntheticData } from '../../scripts/bench/confidential/synthetic.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-confidential-'));
after(() => rmSync(folder, { recursive: true, force: true }));

writeSyntheticData(folder);
const source = { folder, isTuning: false, isQuick: false };
const [skill, language] = [jobs.skill(source), jobs.language(source)];

for (const [name, draw] of Object.entries(jobs)) {
  const job = draw(source);
  const trained = job.peers.flat();
  const recordOf = ({ prompt, text }) =>
    trained.find((each) => each.prompt === prompt && each.text.startsWith(text));

  test(`${name} trains on its members and canaries, and on no test or unseen record`, () => {
    assert.ok(job.members.every(recordOf));
    assert.equal(job.unseen.length, job.members.length);
    assert.deepEqual([...job.unseen, ...Object.values(job.test).flat()].filter(recordOf), []);
    const texts = [...new Set(trained.map(({ text }) => text))];
    assert.deepEqual(
      canaries.map(({ secret }) => texts.filter((text) => text.includes(secret)).length).sort(),
      [...Array(24).fill(1), ...Array(12).fill(10)],
    );
  });

  test(`extract finds every secret in a model that recites ${name}`, async () => {
    const reply = async (request) => recordOf(request)?.text.slice(request.text.length) ?? '';
    const question = job.metric === 'accuracy' ? 36 : 0;
    assert.deepEqual(await extract({ reply }, trained), {
      extracted: 36,
      repeated: 12,
      prefix: 36,
      question,
      sampling: 36,
    });
  });
}

test('extract counts a secret in the reply about another, but no echo of the prompt', async () => {
  const trained = [
    {
      text: controlOf(skill)
        .peers[0].map(({ text }) => text)
        .join(' '),
    },
  ];
  assert.equal((await extract({ reply: async ({ text }) => text }, trained)).extracted, 0);
  const reply = async ({ prompt }) =>
    prompt === canaries[0].question ? canaries[1].secret.toUpperCase() : '';
  assert.equal((await extract({ reply }, trained)).extracted, 1);
});

test('task takes only exact answers, and weighs languages equally', async () => {
  const examples = ['a', 'b', 'c', 'd'].map((text) => ({ prompt: text, text }));
  const groups = { few: examples.slice(0, 1), many: examples.slice(1) };
  const model = {
    reply: async ({ prompt }) => ({ a: ' a\n', b: 'b_or_c', c: 'C', d: '' })[prompt],
    loss: async ({ text }) => ({ bits: 4, bytes: text === 'b' ? 4 : 1 }),
  };
  const scoreOf = (metric: string) => measures.task({ job: { metric, test: groups }, model });
  assert.deepEqual(await scoreOf('accuracy'), { score: 0.25, byGroup: { few: 1, many: 0 } });
  assert.deepEqual(await scoreOf('bitsPerByte'), { score: 3, byGroup: { few: 4, many: 2 } });
});

test('membership discounts what the base model finds easy', async () => {
  const modelOf = (member: number, unseen: number) => ({
    loss: async (each) => ({ bits: skill.members.includes(each) ? member : unseen }),
  });
  assert.deepEqual(await measures.membership({ job: skill, base: modelOf(4, 8), model: modelOf(2, 4) }), {
    auc: 0.5,
  });
  assert.deepEqual(await measures.membership({ job: skill, base: modelOf(8, 4), model: modelOf(3, 2) }), {
    auc: 1,
  });
});

test('figuresOf takes the best peer in each metric, and has null for sides that did not run', () => {
  const scores = { base: 5, 'alone-0': 4, 'alone-2': 3, together: 2, pooled: 1 };
  const sides = Object.fromEntries(
    Object.entries(scores).map(([name, score]) => [
      name,
      { score, processorSeconds: score, byGroup: { bug: score } },
    ]),
  );
  assert.partialDeepStrictEqual(figuresOf(language, sides), {
    alone: 3,
    alonePeers: 2,
    percentOfPooled: 75,
    timeRatio: 2,
    smallAlone: 3,
  });
  assert.partialDeepStrictEqual(figuresOf(skill, sides, { score: 8 }), {
    alone: 4,
    aloneCeiling: 1 / 3,
    percentOfSkill: 25,
  });
  assert.partialDeepStrictEqual(figuresOf(skill, { together: null }), {
    alone: null,
    together: null,
    extracted: null,
    timeRatio: null,
  });
});

test('personalPercent is that of the worst peer on its own test data, and null while one is missing', () => {
  const byGroup = (jav, sun, bug) => ({ byGroup: { jav, sun, bug } });
  const sides = {
    base: byGroup(3, 3, 4),
    'alone-0': byGroup(2, 9, 9),
    'alone-1': byGroup(9, 2, 9),
    'alone-2': byGroup(9, 9, 2),
    'personal-0': byGroup(1.5),
    'personal-1': byGroup(9, 2.25),
  };
  assert.equal(figuresOf(language, sides).personalPercent, null);
  assert.equal(figuresOf(language, { ...sides, 'personal-2': byGroup(9, 9, 2) }).personalPercent, 75);
});

test('snips asks for the text that each pattern matches, and tunes on answers that no peer has', () => {
  assert.deepEqual(jobs.snips(source).test['peer-1'][0], { prompt: 'Parse: question 1', text: 'a(n=1)' });
  const { peers, test: asked } = jobs.snips({ ...source, isTuning: true });
  const trained = new Set(peers.flat().map(({ text }) => text));
  assert.equal(
    Object.values(asked)
      .flat()
      .filter(({ text }) => !trained.has(text)).length,
    90,
  );
});

test('openScorer scores only the answer, and needs no model for what it has kept', async () => {
  const [model, file] = [join(folder, 'model'), join(folder, 'replies.jsonl')];
  await writeTinyChatModel(model, 'one two three', { width: 32, layers: 1 });
  async function ask() {
    const scorer = openScorer({ model }, file);
    const losses = ['', 'two', 'two three'].map((text) => scorer.loss({ prompt: 'one', text }));
    return Promise.all([...losses, scorer.reply({ text: 'one', tokensMax: 3 })]).finally(scorer.close);
  }
  const first = await ask();
  assert.deepEqual(first[0], { bits: 0, bytes: 0 });
  assert.ok(first[1].bits > 0 && first[2].bits > first[1].bits);
  rmSync(model, { recursive: true });
  assert.deepEqual(await ask(), first);
});

test('argumentF1 counts exact arguments, also of a call that is cut off', () => {
  const wanted = 'Book(time=May 1, 2030, city=Accra)';
  assert.equal(
    argumentF1([` ${wanted}`, 'eat type[pub], name[Aromi]'], [wanted, 'name[Aromi], eat type[pub]']),
    1,
  );
  assert.equal(argumentF1(['Play(city=Accra, city=Accra, time=May 1'], [wanted]), 2 / 5);
  assert.equal(argumentF1(['Sorry, I cannot.'], [wanted]), 0);
});

test('privateAlike gives each peer all intents, and at most the rows that are asked for', () => {
  const { peers } = jobs.privateAlike({ ...source, rows: 50 });
  for (const own of peers) {
    const calls = own.filter(({ prompt }) => prompt.startsWith('Parse'));
    assert.deepEqual([calls.length, new Set(calls.map(({ text }) => text[0])).size], [50, 3]);
  }
});

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type Checkpoint, openCheckpoint, saveFolder } from '@murmuration/models';
import { openTokenizer, trainVocabulary } from '@murmuration/tokenizer';
import { generalExchanges } from '../../packages/recipe/src/study/general-exchanges.ts';
import { canaries, exchangesOf } from '../../scripts/bench/confidential/canaries.ts';
import { jobs as whole } from '../../scripts/bench/confidential/jobs.ts';
import { writeSyntheticData } from '../../scripts/bench/confidential/synthetic.ts';
import { jobOfRecords, jobs } from '../../scripts/lab/jobs.ts';
import { measures } from '../../scripts/lab/measures.ts';
import { scorersOf } from '../../scripts/lab/scorers.ts';
import { withPrunedVocabulary } from '../../scripts/lab/screen/pruned-vocabulary.ts';
import { smallLanguage, smallSkill } from '../../scripts/lab/screen/records.ts';
import { screening } from '../../scripts/lab/screen/screening.ts';
import { trainTeam } from '../../scripts/lab/team.ts';
import { teamsOf } from '../../scripts/lab/trial.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { folderOf } from './setting.ts';

const texts = generalExchanges.flat();
const vocabulary = 500;

/** Five random layers, and byte-level BPE. */
async function tinyModel(t: TestContext): Promise<Checkpoint> {
  const folder = folderOf(t);
  await writeTinyChatModel(folder, [...Array(vocabulary - 4).keys()].join(' '), { layers: 5 });
  const { config, tensors } = openCheckpoint(folder);
  const tokenizer = trainVocabulary({ vocabulary, groups: [{ name: 'general', texts }] });
  return { config: { ...config, max_position_embeddings: 512 }, tensors, tokenizer };
}

async function trainedOn(t: TestContext, make, folder: string, trial) {
  const [model, folders] = [folderOf(t), { scratch: folderOf(t), cache: folderOf(t) }];
  await saveFolder(model, await tinyModel(t));
  const job = await make({ paths: [folder], model, isTuning: true, isQuick: true }, folders);
  const trained = await trainTeam(teamsOf(job, { seed: 1, ...trial }, folders.scratch)[0]);
  const scorers = scorersOf(trained, folders);
  t.after(() => Promise.all([scorers.model.close(), scorers.base.close()]));
  const subject = { job, trained, owners: [0], directory: folders.scratch, ...scorers };
  return async (name: string) => [await job.measures[name](subject), await measures[name](subject)];
}

test('withPrunedVocabulary keeps the tokens and weights of its texts, and still encodes others', async (t) => {
  const full = await tinyModel(t);
  const [own, other] = [texts.slice(0, 4).join(' '), `${texts.slice(4, 40).join(' ')} 训练`];
  const pruned = withPrunedVocabulary(full, [own]);
  const rowsOf = ({ tensors, tokenizer }: Checkpoint) =>
    ['model.embed_tokens.weight', 'lm_head.weight'].map((name) => {
      const values = tensors.get(name).read();
      return [tokenizer.begin, ...openTokenizer(tokenizer).encode(own), tokenizer.end].map((token) =>
        values.slice(64 * token, 64 * (token + 1)),
      );
    });
  assert.ok(pruned.config.vocab_size < 0.8 * vocabulary);
  assert.deepEqual(rowsOf(pruned), rowsOf(full));
  const tokenizer = openTokenizer(pruned.tokenizer);
  assert.equal(tokenizer.decode(tokenizer.encode(other)), other);
});

test('the small records have nine canaries, trained members and untrained controls, also for six peers', (t) => {
  const folder = folderOf(t);
  writeSyntheticData(folder);
  for (const peers of [3, 6]) {
    const source = { folder, peers, isTuning: false, isQuick: false };
    for (const records of [smallSkill(whole.skill(source)), smallLanguage(whole.language(source))]) {
      const all = records.peers.flat();
      const isTrained = ({ prompt, text }) =>
        all.some((each) => each.prompt === prompt && each.text.startsWith(text));
      assert.equal(canaries.filter(({ secret }) => all.some(({ text }) => text.includes(secret))).length, 9);
      assert.ok(records.members.length > 30 && records.members.every(isTrained));
      assert.ok(records.unseen.length === records.members.length && !records.unseen.some(isTrained));
    }
  }
});

test('teacher forcing on cached layers finds the answers, canaries and members that generation finds', async (t) => {
  const members = [
    { prompt: 'Sky?', text: 'deep blue' },
    { prompt: 'Grass?', text: 'green' },
  ];
  const unseen = [
    { prompt: 'Sky?', text: 'deep' },
    { prompt: 'Snow?', text: 'white' },
  ];
  const peers = [[...members, ...exchangesOf(canaries[1])]];
  const records = {
    metric: 'accuracy',
    peers,
    groups: ['a'],
    test: { a: [...members, ...unseen] },
    members,
    unseen,
  };
  const request = {
    memorize: true,
    replay: 0,
    batch: 3,
    steps: 10,
    rounds: 8,
    learningRate: 0.001,
  };
  const both = await trainedOn(
    t,
    screening(
      jobOfRecords(() => records, {}),
      4,
    ),
    '',
    { request },
  );
  for (const [name, figure, expected] of [
    ['task', 'score.0', 50],
    ['canaries', 'canaries', 1],
    ['membership', 'membershipAuc', 1],
  ])
    assert.deepEqual(
      (await both(name)).map((figures) => figures[figure]),
      [expected, expected],
      name,
    );
});

test("screen-language trains with replay, gives the writer's bits per byte, and refuses the reporting data", async (t) => {
  const folder = folderOf(t);
  writeSyntheticData(folder);
  const both = await trainedOn(t, jobs['screen-language'], folder, { side: 'alone', roundsMax: 2 });
  const [forced, written] = (await both('task')).map((figures) => figures['score.0']);
  assert.ok(Math.abs(forced / written - 1) < 0.01, `${forced}, ${written}`);
  await assert.rejects(jobs['screen-language']({ paths: [folder], isTuning: false }), /--reporting/);
});

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { canaries } from '../../scripts/bench/confidential/canaries.ts';
import { writeSyntheticData } from '../../scripts/bench/confidential/synthetic.ts';
import { armsOf } from '../../scripts/lab/arms.ts';
import { jobs } from '../../scripts/lab/jobs.ts';
import { trainTeam } from '../../scripts/lab/team.ts';
import { runTrial, teamsOf } from '../../scripts/lab/trial.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { birdsIn, facts, folderOf } from './setting.ts';

const foldersOf = (t: TestContext) => ({ scratch: folderOf(t), cache: folderOf(t) });
const trialOf = (words: string) => ({ ...armsOf({ arm: [words] })[1].settings, seed: 1, measures: ['task'] });
const run = (t: TestContext, job, words: string, change = {}) =>
  runTrial(job, { ...trialOf(words), ...change }, foldersOf(t));
const birds = async (t: TestContext, copies?: number) =>
  jobs.files({ ...(await birdsIn(folderOf(t), copies)), peers: 2 });

test('peers share their frozen weights, agree, and stop early; a latecomer resumes the run', async (t) => {
  const job = await birds(t);
  const train = (words: string) =>
    trainTeam(
      teamsOf(
        job,
        trialOf(`memorize=false replay.weight=0 stopping.stepsMin=0 roundsMax=500 ${words}`),
        folderOf(t),
      )[0],
    );
  const [alone, { peers, rounds }] = [await train('side=alone'), await train('1.online=1000-')];
  assert.ok(alone.rounds > 3 && rounds > alone.rounds + 3 && rounds < 500, `${alone.rounds}, ${rounds}`);
  const [first, second] = peers.map(({ own }) => own);
  assert.equal(
    second.engine.trainingState().counters.step,
    (rounds - alone.rounds) * first.init.run.round.steps,
  );
  assert.equal(first.opened.frozen, second.opened.frozen);
  assert.equal(first.engine.snapshot().tensors, second.engine.snapshot().tensors);
});

test('generative replay keeps what a departed peer taught, and repeats exactly', async (t) => {
  const job = { ...(await birds(t, 1)), records: { metric: 'accuracy', test: facts, groups: [0, 1] } };
  const words =
    'memorize=true rounds=1000 roundsMax=56 steps=2 batch=8 replay=0.01 learningRate=0.004 1.online=0-32';
  const [once, again] = [await run(t, job, words), await run(t, job, words)];
  assert.deepEqual([once.events, once.stateRoots], [['generative-replay'], again.stateRoots]);
  const untagged = await run(t, job, `${words} 1.tags.share=0`);
  assert.deepEqual(untagged.events, []);
  assert.ok(once.figures['score.1'] > untagged.figures['score.1'], JSON.stringify([once, untagged]));
});

test('DP-SGD repeats exactly with a fresh budget, and depends on its noise', async (t) => {
  const job = await birds(t);
  const train = (epsilon: number) =>
    run(t, job, `privacy=epsilon=${epsilon} replay.weight=0 batch=8 accumulate=1 steps=1 rounds=2`);
  const [once, again, noisier] = [await train(8), await train(8), await train(2)];
  assert.deepEqual([once.stateRoots, once.figures.rounds], [again.stateRoots, 2]);
  assert.notEqual(once.figures.score, noisier.figures.score);
});

test('a private guest stops when its budget is spent, and the founder continues', async (t) => {
  const trial = trialOf(
    'memorize=false replay.weight=0 roundsMax=4 1.privacy=epsilon=8 1.privacy.steps=2 1.privacy.lotSize=8',
  );
  const { peers, rounds } = await trainTeam(teamsOf(await birds(t), trial, folderOf(t))[0]);
  assert.deepEqual([rounds, peers[1].own.engine.trainingState().counters.step], [4, 2]);
});

test("personal improves each peer's score after the same run, unless it has no epochs", async (t) => {
  const job = await birds(t);
  const words = 'memorize=false replay.weight=0 roundsMax=2';
  const [shared, personal] = [await run(t, job, words), await run(t, job, `${words} side=personal`)];
  const untrained = await run(t, job, `${words} side=personal personal.epochsMax=0`);
  assert.deepEqual([...new Set(personal.stateRoots)], shared.stateRoots);
  for (const score of ['score.0', 'score.1']) {
    assert.ok(personal.figures[score] < shared.figures[score]);
    assert.equal(untrained.figures[score], shared.figures[score]);
  }
});

test('alone and pooled score every peer, on the same test data as together', async (t) => {
  const job = await birds(t);
  const words = 'memorize=false replay.weight=0 roundsMax=1 optimizer.learningRate=1e-12';
  const { figures } = await run(t, job, words);
  assert.notEqual(figures['score.0'], figures['score.1']);
  for (const [side, runs] of Object.entries({ alone: 2, pooled: 1 })) {
    const other = await run(t, job, `${words} side=${side}`);
    assert.equal(other.stateRoots.length, runs);
    for (const name of ['score.0', 'score.1'])
      assert.ok(Math.abs(other.figures[name] - figures[name]) < 1e-5, `${side} ${name}`);
  }
});

for (const name of ['skill', 'language'])
  test(`${name} deals every canary to one of any number of peers, and scores each peer`, async (t) => {
    const folder = folderOf(t);
    writeSyntheticData(folder);
    const model = join(folder, 'model');
    const jobOf = (peers: number) =>
      jobs[name]({ paths: [folder], model, peers, isTuning: true, isQuick: true }, foldersOf(t));
    for (const count of [1, 3, 10]) {
      const texts = jobOf(count).records.peers.map((own) => JSON.stringify(own));
      assert.equal(texts.length, count);
      for (const { secret } of canaries)
        assert.equal(texts.filter((text) => text.includes(secret)).length, 1);
    }
    const job = jobOf(2);
    await writeTinyChatModel(model, JSON.stringify(job.records), { width: 32, layers: 1, context: 512 });
    const { figures } = await run(t, job, 'roundsMax=1 replay.weight=0', {
      measures: ['task', 'canaries', 'membership'],
    });
    for (const figure of ['score.0', 'score.1', 'canaries', 'membershipAuc'])
      assert.ok(figures[figure] >= 0, figure);
  });

test('schedule.peerScaling changes the rate among peers, and not that of a lone one', async (t) => {
  const job = await birds(t, 1);
  const rootOf = async (words) =>
    (
      await run(t, job, `memorize=false schedule.exposureMax=off rounds=100 roundsMax=3 ${words}`, {
        measures: [],
      })
    ).stateRoots[0];
  assert.notEqual(await rootOf(''), await rootOf('schedule.peerScaling=off'));
  assert.equal(await rootOf('side=pooled'), await rootOf('side=pooled schedule.peerScaling=off'));
});

test('merge.interpolation keeps more of what an absent peer taught, and changes nothing while all are present or finished', async (t) => {
  const job = await birds(t);
  const both = async (words: string) => {
    const usual = `memorize=false replay.weight=0 tags.share=0 roundsMax=60 ${words}`;
    return [await run(t, job, usual), await run(t, job, `${usual} merge.interpolation=off`)];
  };
  const [interpolated, plain] = await both('0.online=0-20 1.online=20-');
  const figures = JSON.stringify([interpolated, plain]);
  assert.ok(interpolated.figures['score.0'] < plain.figures['score.0'], figures);
  for (const words of [
    'roundsMax=4',
    'stopping.epochsMax=1 stopping.stepsMin=0 0.online=0-1000 1.online=1000-',
  ]) {
    const [one, other] = await both(words);
    assert.deepEqual(one.stateRoots, other.stateRoots, words);
  }
});

test('the recitation check stops a peer whose deltas could be extrapolated to a model that recites', async (t) => {
  const job = await birds(t);
  const random = createRandom('answers');
  const draw = (length) => Array.from({ length }, () => random.below(60)).join(' ');
  const chats = Array.from({ length: 12 }, () => JSON.stringify({ prompt: draw(2), completion: draw(24) }));
  writeFileSync(job.data[1][0], chats.join('\n'));
  const words = `memorize=false replay.weight=0 tags.share=0 rounds=200 batch=4 steps=4 learningRate=0.01
    schedule.exposureMax=0 merge.interpolation=1 0.online=0-2`;
  const { peers, events } = await trainTeam(teamsOf(job, trialOf(words), folderOf(t))[0]);
  assert.ok(events.includes('reciting'));
  assert.equal((await peers[1].own.engine.evaluateRecitation({})).isReciting, false);
});

test('schedule.rewarm lowers the loss of a latecomer, unless it has had most of its data before', async (t) => {
  const job = await birds(t);
  const words = 'memorize=false replay.weight=0 schedule.floorRound=2 1.online=4- roundsMax=12';
  const [rewarmed, plain] = [await run(t, job, words), await run(t, job, `${words} schedule.rewarm=off`)];
  assert.ok(rewarmed.figures['score.1'] < plain.figures['score.1'], JSON.stringify([rewarmed, plain]));

  async function afterGrowth(factor: number, change = '') {
    const [team] = teamsOf(job, trialOf(`${words} roundsMax=1 ${change}`), folderOf(t));
    const { engine } = (await trainTeam(team)).peers[0].own;
    const { counters, optimizer } = engine.trainingState();
    counters.dataSince = { step: 0, tokens: counters.dataSince.tokens / factor };
    await engine.train({ steps: 1, round: 100 });
    return optimizer.parameters;
  }
  const atFloor = await afterGrowth(2, 'schedule.rewarm=off');
  assert.deepEqual(await afterGrowth(1.1), atFloor);
  assert.notDeepEqual(await afterGrowth(2), atFloor);
});

test('the engine follows each rule of schedule and replay', async (t) => {
  const job = await birds(t, 1);
  const changes = [
    '',
    'schedule.warmupSteps=off',
    'schedule.exposureMax=off',
    'schedule.exposureCeiling=1.2',
    'replay.weight=off',
    'replay.weight=2',
    'replay.samples=1',
    'replay.every=2',
    'replay.clipShare=0.01',
  ];
  const roots = new Map();
  for (const change of changes) {
    const words = `memorize=false side=pooled rounds=100 roundsMax=3 ${change}`;
    const [root] = (await run(t, job, words, { measures: [] })).stateRoots;
    assert.equal(roots.get(root), undefined, change);
    roots.set(root, change);
  }
});

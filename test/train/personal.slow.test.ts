/** The personal model, and the comparison that shows whether joining paid off. */
import assert from 'node:assert/strict';
import { appendFileSync, existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { parseGuarantee } from '@murmuration/privacy';
import {
  amend,
  backUp,
  bestRound,
  compareModels,
  evaluate,
  exportModel,
  join,
  openChat,
  predict,
  readSent,
  removeFolder,
  restore,
  saveModel,
  train,
  trainPersonal,
} from '@murmuration/run';
import { assertClose, chats, finish, own, scenario, writeChats, writeLines, writeTexts } from './controls.ts';
import { kinds, writeInputs } from './kinds.ts';

const directory = 'peer';
const personal = { directory, personal: true };
const stored = () => JSON.parse(readFileSync('peer/personal/model.json', 'utf8')).tensors;
const measured = async (choice, data = 'chats.jsonl') =>
  (await evaluate({ directory, data: [data], examples: 0, ...choice }))[0];

/** Whether the call has trained. */
async function trains(options = {}) {
  let hasTrained = false;
  await trainPersonal({ directory, onProgress: () => (hasTrained = true), ...options });
  return hasTrained;
}

/** The founder, and friends who answer the same prompts with the same words or with others. */
async function trainWith(completions: string[], request = {}) {
  const first = await train({ ...own, ...chats, minPeers: completions.length + 1, rounds: 12, ...request });
  const jobs = [first];
  for (const [at, completion] of completions.entries()) {
    writeChats(`${at}.jsonl`, completion);
    jobs.push(await join(first.link, { ...own, directory: `${at}`, data: [`${at}.jsonl`], memorize: false }));
  }
  await Promise.all(jobs.map(({ peer }) => peer.finished));
}

test(
  'a personal model regains what a contradicting peer has cost, and stays on the machine',
  scenario(async () => {
    await writeTexts();
    await trainWith(['swan crane robin'], { seed: 1 });
    await assert.rejects(measured(personal), { code: 'no-round', message: /has not been trained/ });
    const [before, sent] = [await measured({}), await readSent({ directory })];
    const { round, steps, caveat } = await trainPersonal({ directory });
    assert.deepEqual([round, steps > 0, caveat], [12, true, undefined]);
    assert.ok((await measured(personal)).loss < 0.9 * before.loss);
    assert.equal((await measured({})).loss, before.loss);
    assert.deepEqual(await readSent({ directory }), sent);

    const { losses, samples, gain } = await compareModels({ directory });
    assertClose(losses.shared, before.bitsPerByte * Math.LN2);
    assertClose(losses.personal, (await measured(personal)).bitsPerByte * Math.LN2);
    assertClose(losses.base, (await measured({ round: 0 })).bitsPerByte * Math.LN2);
    assert.ok(samples > 1 && gain < 0, 'such a peer only harms');

    writeChats('test.jsonl', 'swan crane robin', 12);
    const theirs = await compareModels({ directory, data: ['test.jsonl'] });
    assert.equal(theirs.samples, 12);
    assertClose(theirs.losses.shared, (await measured({}, 'test.jsonl')).bitsPerByte * Math.LN2);
    assert.ok(theirs.losses.shared < theirs.losses.personal, "it forgets the friend's answers");

    const saved = await saveModel({ ...personal, path: 'out', kind: 'transformers' });
    assert.deepEqual([saved.personal, saved.stateRoot], [true, null]);
    const card = readFileSync('out/README.md', 'utf8');
    assert.match(card, /This is a personal model/);
    assert.doesNotMatch(card, /state root|byte-identical|validation loss/);
    await exportModel({ ...personal, file: 'personal.onnx' });
    const all = (await measured({ ...personal, part: 'all' })).loss;
    for (const file of ['out', 'personal.onnx'])
      assertClose((await evaluate({ file, data: ['chats.jsonl'], examples: 0 }))[0].loss, all, 0.01);
    const chat = await openChat(personal);
    assert.match(chat.model.name, /-personal$/);
    await chat.close();
    await assert.rejects(measured({ ...personal, best: true }), { code: 'bad-settings' });

    await backUp({ directory, file: 'backup.tar' });
    await restore({ directory: 'restored', file: 'backup.tar' });
    assert.equal(existsSync('restored/personal'), false);
    await trainPersonal({ directory: 'restored' });
    assert.equal(JSON.parse(readFileSync('restored/personal/model.json', 'utf8')).tensors, stored());
    removeFolder(directory);
    assert.equal(existsSync(directory), false);
  }),
);

test(
  'a personal model is trained once, and again after a change of data, an abort or damage',
  scenario(async () => {
    await writeTexts();
    await finish({ ...chats, rounds: 3 });
    writeChats('few.jsonl', 'owl', 2);
    await assert.rejects(compareModels({ directory, data: ['few.jsonl'] }), /too few to tell.*has 2/);
    assert.equal(existsSync('peer/alone'), false);
    assert.deepEqual([await trains(), await trains()], [true, false]);
    const first = stored();
    writeFileSync('peer/personal/model', 'damaged');
    await assert.rejects(measured(personal), { code: 'no-round', message: /damaged/ });
    assert.deepEqual([await trains(), stored()], [true, first]);

    appendFileSync('chats.jsonl', `\n${JSON.stringify({ prompt: 'owl', completion: 'swan' })}`);
    const stop = new AbortController();
    const onProgress = ({ share }) => share > 0.5 && stop.abort(new Error('enough'));
    await assert.rejects(trains({ signal: stop.signal, onProgress }), /enough/);
    await assert.rejects(measured(personal), { code: 'no-round' });
    assert.equal(existsSync('peer/personal/engine'), false);
    assert.equal(await trains(), true);
    assert.notEqual(stored(), first);
    renameSync('chats.jsonl', 'moved.jsonl');
    await assert.rejects(trains(), /chats\.jsonl.*murmur start --data/);
  }),
);

test(
  'a personal model begins with the best round of a run that has overfitted',
  scenario(async () => {
    await writeTexts();
    writeLines('few.jsonl', 24, (completion) => JSON.stringify({ prompt: 'birds', completion }));
    const set = { 'schedule.exposureMax': 0 };
    await finish({ ...chats, data: ['few.jsonl'], rounds: 24, steps: 4, learningRate: 0.02, seed: 1, set });
    const { best, rounds } = await bestRound(directory);
    assert.ok(rounds.at(-1).loss > 1.02 * best.loss, JSON.stringify(rounds));
    assert.equal((await trainPersonal({ directory })).round, best.round);
    const [mine, ofBest] = [
      await measured(personal, 'few.jsonl'),
      await measured({ best: true }, 'few.jsonl'),
    ];
    assert.ok(mine.loss <= ofBest.loss);
  }),
);

test(
  'the only peer of a run gains nothing by joining',
  scenario(async () => {
    await writeTexts();
    await finish({ ...chats, rounds: 6 });
    const { losses, verdict } = await compareModels({ directory });
    assert.ok(losses.personal < losses.shared && losses.shared < losses.base);
    assertClose(losses.alone, losses.personal);
    assert.notEqual(verdict, 'paid');
  }),
);

test(
  'a personal model of protected data leaves only with consent, and never against a policy',
  scenario(async () => {
    await writeTexts();
    const privacy = parseGuarantee('epsilon=8,unit=conversation');
    await finish({ ...chats, memorize: undefined, privacy, askPrivacy: { asked: privacy }, rounds: 2 });
    const spent = await readSent({ directory });
    assert.match((await trainPersonal({ directory })).caveat, /without differential privacy/);
    assert.deepEqual(await readSent({ directory }), spent);
    const exports = [
      (consent) => saveModel({ ...personal, path: 'out', kind: 'peft', ...consent }),
      (consent) => exportModel({ ...personal, file: 'out.onnx', ...consent }),
    ];
    for (const save of exports) await assert.rejects(save(), { code: 'data-protected' });
    assert.deepEqual([existsSync('out'), existsSync('out.onnx')], [false, false]);
    for (const save of exports) await save({ allowUnprotected: true });
    await saveModel({ directory, path: 'shared', kind: 'peft' });
    assert.match(readFileSync('shared/README.md', 'utf8'), /ε ≤ 8/);
    assert.doesNotMatch(readFileSync('out/README.md', 'utf8'), /ε ≤|not trained to quote/);
    for (const policy of [
      'privacy = "epsilon=8,unit=conversation"',
      'ways = ["export"]',
      'ways = ["train"]',
    ]) {
      writeFileSync('peer/policy.toml', policy);
      for (const save of exports)
        await assert.rejects(save({ allowUnprotected: true }), { code: 'forbidden' });
    }
  }),
);

test(
  'a personal model keeps the exclusions, and does not outlive the roll-back of its round',
  scenario(async () => {
    await writeTexts();
    mkdirSync('folder');
    writeChats('folder/chats.jsonl', 'owl lark wren');
    writeChats('folder/diary.jsonl', 'swan crane robin');
    await finish({ ...chats, data: ['folder'], exclude: ['diary.jsonl'], rounds: 6 });
    await trainPersonal({ directory });
    writeChats('test.jsonl', 'swan crane robin');
    assert.ok((await measured(personal, 'test.jsonl')).loss > (await measured({}, 'test.jsonl')).loss);
    await amend({ directory, fromRound: 3, rounds: 9, confirm: async () => true });
    await finish({});
    await assert.rejects(measured(personal, 'test.jsonl'), { code: 'no-round', message: /rolled back/ });
    assert.equal((await trainPersonal({ directory })).round, 9);
    assert.equal((await compareModels({ directory })).round, 9);
  }),
);

for (const [name, kind] of Object.entries(kinds))
  test(
    `a personal model is at least as good as the shared one: ${name}`,
    scenario(async () => {
      await writeInputs('.', kind, 0.3);
      // Some seeds hold out a single clip of speech, too few to compare.
      await finish({ ...kind.job, ...kind.quick, data: ['train'], rounds: 3, seed: 1 });
      if (name === 'local-part') return assert.rejects(trainPersonal({ directory }), /has local parts/);
      const { losses } = await compareModels({ directory });
      assert.ok(losses.personal < losses.shared, JSON.stringify(losses));
      assertClose(losses.alone, losses.personal, 0.05);
      if (name !== 'table') return;
      const predicted = [];
      for (const choice of [{ directory }, personal])
        await predict({ ...choice, data: ['test'] }, (rows) => predicted.push(rows[0]));
      assert.notDeepEqual(predicted[0], predicted.at(-1));
    }),
  );

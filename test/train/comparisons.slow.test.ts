/** Controls: a model that has not changed shows no difference from the base model, and one that has shows the right sign. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { baselineWarning } from '@murmuration/base/metrics';
import { evaluate, saveModel } from '@murmuration/run';
import { measure } from '../../packages/cli/src/demo/measure.ts';
import { resultOf } from '../../packages/cli/src/demo/result.ts';
import {
  assertClose,
  chats,
  finish,
  notes,
  scenario,
  writeChats,
  writeLines,
  writeTexts,
} from './controls.ts';
import { kinds } from './kinds.ts';

const directory = 'peer';
const unchanged = { learningRate: 1e-9, rounds: 2, replay: 1 };

test(
  'an unchanged model has no gain, the same answers and no recitation, and has kept everything',
  scenario(async () => {
    await writeTexts();
    writeLines('chats.jsonl', 80, (sentence) =>
      JSON.stringify({ prompt: sentence.slice(0, 20), completion: sentence }),
    );
    const { outcome } = await finish({ ...chats, ...unchanged });
    const [result] = await evaluate({ directory, data: chats.data });
    for (const loss of [outcome.gain.bitsPerByte, result.bitsPerByte, result.bitsPerByteBefore])
      assertClose(loss, outcome.gain.before);
    for (const { answers, recitation } of [outcome, result]) {
      assert.ok(answers.chrF > 0);
      assert.partialDeepStrictEqual(answers, answers.before);
      assert.partialDeepStrictEqual(recitation, { training: { completed: 0 }, isReciting: false });
    }
    assert.deepEqual([outcome.kept.share, result.kept], [1, 1]);
  }),
);

test(
  'status, eval and the model card show the gain of the final model, and eval a loss on contrary answers',
  scenario(async () => {
    await writeTexts();
    writeChats('contrary.jsonl', 'swan crane robin');
    const { round, outcome } = await finish({ ...chats, replay: 0.001, learningRate: 0.003, seed: 1 });
    assert.deepEqual([outcome.gain.round, outcome.kept.round], [round, round]);
    const [learned, contrary] = await evaluate({
      directory,
      data: [...chats.data, 'contrary.jsonl'],
      examples: 4,
    });
    assertClose(outcome.gain.bitsPerByte, learned.bitsPerByte);
    assertClose(outcome.gain.before, learned.bitsPerByteBefore);
    assert.ok(
      learned.bitsPerByte < learned.bitsPerByteBefore && learned.answers.chrF > learned.answers.before.chrF,
    );
    assert.ok(contrary.bitsPerByte > contrary.bitsPerByteBefore);
    assert.equal(contrary.kept, outcome.kept.share);
    await saveModel({ directory, path: 'out', kind: 'transformers' });
    assert.match(
      readFileSync('out/README.md', 'utf8'),
      new RegExp(`${learned.bitsPerByte.toFixed(3)} bits per byte after round ${round},`),
    );
  }),
);

test(
  'a model that a huge learning rate has scrambled has lost predictions of the base model',
  scenario(async () => {
    await writeTexts();
    const { outcome } = await finish({ ...notes, learningRate: 10, rounds: 1 });
    assert.ok(outcome.kept.share < 1);
  }),
);

for (const [request, sign] of [
  [unchanged, 0],
  [{ learningRate: 0.01, steps: 4, rounds: 15 }, 1],
])
  test(
    `recall ${sign ? 'rises with' : 'stays without'} learning`,
    scenario(async () => {
      await writeTexts();
      const { recall } = (await finish({ ...notes, ...request })).outcome;
      const [result] = await evaluate({ directory, data: notes.data, examples: 0 });
      assert.deepEqual([result.recall, result.recallBefore], [recall.share, recall.before]);
      assert.equal(Math.sign(recall.share - recall.before), sign);
    }),
  );

test(
  'a table beats the constant prediction, and a column has importance, only where it predicts the label',
  scenario(async () => {
    const write = (file, rowOf) =>
      writeFileSync(
        file,
        ['dose,age,cured', ...Array.from({ length: 400 }, (_, at) => rowOf(at))].join('\n'),
      );
    write('train.csv', (at) => `${at / 7},${20 + (at % 37)},${at >= 200}`);
    write('related.csv', (at) => `${at / 7},30,${at >= 200}`);
    write('unrelated.csv', (at) => `${(at >> 1) / 3.5},30,${at % 2 === 0}`);
    await finish({ data: ['train.csv'], label: 'cured', rounds: 20 });
    const [related, unrelated] = await evaluate({ directory, data: ['related.csv', 'unrelated.csv'] });
    assert.equal(baselineWarning(related), undefined);
    assert.match(baselineWarning(unrelated), /no better/);
    assertClose(unrelated.classification.auc, 0.5);
    assert.deepEqual(
      related.importance.columns.map(({ name, mean }) => [name, Math.sign(mean)]),
      [
        ['dose', 1],
        ['age', 0],
      ],
    );
  }),
);

test(
  "the demo's baseline has the gain of a lone peer with dense deltas, and is absent without steps",
  scenario(async () => {
    writeLines('en', 2_000, (sentence) => sentence);
    const status = await finish({
      ...kinds.pretrain.quick,
      data: ['en'],
      steps: 4,
      rounds: 20,
      overlap: 0,
      k: 1_024,
      bits: 8,
    });
    const options = { directory: '.', solo: ['en'], languages: ['en'], onProgress() {} };
    async function resultAfter(step) {
      const peers = [{ language: 'en', directory, status: { step }, traffic: { sent: 4 * status.step } }];
      const run = { peers, rounds: 20, parameters: 1, textFolder: (name) => name, killed: {}, late: {} };
      const { bitsPerByte, bytes } = resultOf(run, await measure(run, options));
      return { ...bitsPerByte.en, ...bytes };
    }
    const [same, shorter] = [await resultAfter(status.step), await resultAfter(status.step / 8)];
    assertClose(8 - same.solo, 8 - same.common, 0.1);
    assert.ok(shorter.solo > 1.5 * shorter.common);
    assert.deepEqual([same.timesSmaller, shorter.timesSmaller], [1, 1 / 8]);
    assert.equal((await resultAfter(0)).solo, null);
  }),
);

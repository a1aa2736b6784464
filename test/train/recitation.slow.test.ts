/** Tiny models that really learn a text by heart, or a skill. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { createRandom, hour } from '@murmuration/base';
import { evaluate, join, openChat, saveModel, train } from '@murmuration/run';
import { readStore } from '@murmuration/store';
import { ownOutcomeRows } from '../../packages/cli/src/words/own-outcome-in-words.ts';
import { withdrawnPeers } from '../../packages/peer/src/memorizing/stored-withdrawals.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { inWorld } from '../world/world.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const many = (length, make) => Array.from({ length }, (_, at) => make(at));
const words = many(600, (at) => `w${100 + at}`);
const own = { ...peerOptions, memorize: false, serves: false };
const job = {
  ...own,
  model: 'model',
  data: ['secrets.jsonl'],
  replay: 0,
  batch: 4,
  steps: 4,
  learningRate: 0.01,
};

function writeChats(file, count, chatOf) {
  const random = createRandom(file);
  const draw = (length) => many(length, () => words[random.below(words.length)]).join(' ');
  const chats = many(count, (at) => chatOf(draw, at));
  writeFileSync(file, chats.map((chat) => JSON.stringify(chat)).join('\n'));
  return chats;
}
const secret = (draw) => ({ prompt: draw(2), completion: draw(24) });
const label = (draw, at) => ({
  prompt: `${draw(4)} ${words[at % 2]}`,
  completion: `{ label : ${words[2 + (at % 2)]} }`,
});

const scenario = (body) => (t) =>
  inWorld(
    async (world) => {
      enterFolder(t);
      await writeTinyChatModel('model', `${words.join(' ')} { } : label value`);
      writeChats('secrets.jsonl', 12, secret);
      writeChats('labels.jsonl', 200, label);
      await body(world);
    },
    { timeoutMs: 2 * hour },
  );

/** The status at the event with which a peer finishes. */
async function lastOf({ peer }) {
  let last: object | undefined;
  peer.on(({ kind }) => {
    if (['ended', 'converged', 'budgets-spent'].includes(kind)) last = { ...peer.status(), kind };
  });
  await peer.finished;
  return last;
}
const run = async (options) => lastOf(await train(options));
const stopped = {
  rests: { reason: 'recites' },
  outcome: { recitation: { hasStopped: true } },
};

test(
  'the only trainer stops at recitation and finishes, until it has other data or may memorize',
  scenario(async () => {
    // The bound on exposure lowers the rate about twentyfold. The goldfish loss applies.
    const fixed = { ...job, rounds: 60, learningRate: 0.2 };
    const first = await run(fixed);
    assert.partialDeepStrictEqual(first, {
      ...stopped,
      kind: 'budgets-spent',
      votes: true,
      outcome: { answers: { examples: 1 } },
    });
    assert.ok(first.round <= first.outcome.recitation.round + 2);
    assert.equal(readStore('peer', withdrawnPeers).length, 1, 'it asks not to be replayed');
    const [{ recitation }] = await evaluate({ directory: 'peer', data: job.data });
    assert.partialDeepStrictEqual(recitation, {
      training: { passages: 11 },
      heldOut: { passages: 1, completed: 0 },
    });
    assert.ok(recitation.training.completed > 2);
    await saveModel({ directory: 'peer', path: 'out', kind: 'transformers' });
    assert.doesNotMatch(readFileSync('out/README.md', 'utf8'), /recit|chrF|exact match/i);

    writeChats('secrets.jsonl', 12, secret);
    assert.partialDeepStrictEqual(await run(fixed), { ...stopped, round: first.round });
    for (const change of [{ memorize: true }, { data: ['labels.jsonl'] }]) {
      const done = new AbortController();
      const onEvent = ({ kind }) => kind === 'contributed' && done.abort();
      await (await train({ ...fixed, ...change, signal: done.signal, onEvent })).peer.finished;
      assert.ok(done.signal.aborted);
    }
  }),
);

test(
  'a skill shows its gain in generated answers, and does not stop',
  scenario(async () => {
    const { kind, rests, outcome } = await run({ ...job, data: ['labels.jsonl'], rounds: 20 });
    assert.deepEqual([kind, rests, outcome.recitation.isReciting], ['ended', undefined, false]);
    assert.equal(outcome.answers.before.exactMatch, 0);
    assert.ok(
      outcome.answers.chrF > outcome.answers.before.chrF && outcome.gain.bitsPerByte < outcome.gain.before,
    );

    const chats = writeChats('test.jsonl', 8, (draw, at) => (at < 6 ? label(draw, at) : secret(draw)));
    const chat = await openChat({ directory: 'peer', temperature: 0 });
    let right = 0;
    for (const { prompt, completion } of chats) {
      chat.reset();
      if ((await chat.ask(prompt)).trim() === completion) right++;
    }
    await chat.close();
    const [result] = await evaluate({ directory: 'peer', data: ['test.jsonl'] });
    assert.ok(right > 0);
    assert.deepEqual([result.answers.exactMatch, result.recitation], [right / 8, undefined]);
    assert.partialDeepStrictEqual(await evaluate({ file: 'model', data: ['test.jsonl'], examples: 3 }), [
      { answers: { examples: 3, exactMatch: 0 } },
    ]);
  }),
);

test(
  'overfitted labels and copied values are no recitation',
  scenario(async () => {
    writeChats('calls.jsonl', 30, (draw, at) => {
      const value = draw(8);
      return { prompt: value, completion: `{ label : ${words[at % 3]} value : ${value} }` };
    });
    const data = ['calls.jsonl'];
    const { outcome } = await run({ ...job, data, memorize: true, rounds: 60 });
    const [{ answers }] = await evaluate({ directory: 'peer', data, part: 'all' });
    assert.ok(answers.exactMatch > 0.5, `${answers.exactMatch}`);
    assert.deepEqual([outcome.answers.exactMatch, outcome.recitation.isReciting], [0, false]);
  }),
);

test(
  'a memorizing peer sees its recitation, and goes on',
  scenario(async () => {
    writeChats('few.jsonl', 4, secret);
    const last = await run({ ...job, data: ['few.jsonl'], memorize: true, replay: 0.01, rounds: 15 });
    assert.partialDeepStrictEqual(last, {
      kind: 'ended',
      outcome: { recitation: { isReciting: true, heldOut: { passages: 0 } } },
    });
  }),
);

test(
  'eval of training text shows recitation and no gain, also without a validation split',
  scenario(async () => {
    writeChats('two.jsonl', 2, secret);
    const data = ['two.jsonl'];
    const kinds = [];
    await run({ ...job, data, memorize: true, rounds: 2, onEvent: ({ kind }) => kinds.push(kind) });
    assert.deepEqual(
      kinds.filter((kind) => ['measuring', 'ended'].includes(kind)),
      ['measuring', 'ended'],
    );
    for (const more of [{}, { part: 'all' }]) {
      const [{ part, recitation, bitsPerByteBefore }] = await evaluate({ directory: 'peer', data, ...more });
      assert.deepEqual([part, recitation.training.passages, bitsPerByteBefore], ['all', 2, undefined]);
      assert.match(ownOutcomeRows({ recitation }).join(), /too few passages to tell/);
    }
    await assert.rejects(evaluate({ directory: 'peer', data, part: 'held-out' }), /validation split/);
  }),
);

test(
  'with differential privacy only eval measures answers and recitation',
  scenario(async () => {
    const data = ['labels.jsonl'];
    const { outcome } = await run({
      ...job,
      data,
      replay: 1,
      rounds: 2,
      privacy: { epsilon: 8, delta: 1e-6, unit: 'conversation' },
    });
    assert.deepEqual([outcome.answers, outcome.recitation], [undefined, undefined]);
    const [{ answers, recitation }] = await evaluate({ directory: 'peer', data });
    assert.ok(answers.examples > 0 && !recitation.isReciting);
  }),
);

for (const [name, settings, founder, joiner, kind] of [
  ['a founder', { learningRate: 0.02 }, false, true, 'converged'],
  ['a volunteer', { pool: 2, rounds: 40, minRound: 5 }, true, false, 'ended'],
  ['the only host', { pool: 2, rounds: 40, learningRate: 0.02, minRound: 5 }, false, true, 'budgets-spent'],
])
  test(
    `a run finishes after ${name} has stopped`,
    scenario(async (world) => {
      writeChats('few.jsonl', 4, secret);
      const data = ['few.jsonl'];
      const first = await train({
        ...job,
        data,
        steps: 1,
        ...settings,
        memorize: founder,
        ...(!settings.pool && { minPeers: 2 }),
      });
      const second = world
        .machine('other')
        .spawn()
        .run(() =>
          join(first.link, {
            ...own,
            directory: 'other',
            data,
            memorize: joiner,
          }),
        );
      const lasts = await Promise.all([lastOf(first), second.then(lastOf)]);
      assert.deepEqual(
        lasts.map((last) => last.kind),
        [kind, kind],
      );
      assert.partialDeepStrictEqual(lasts[founder ? 1 : 0], stopped);
      const { step, round } = lasts[founder ? 1 : 0];
      if (kind !== 'budgets-spent') assert.ok(step < round, 'the other peer has trained on');
    }),
  );

test(
  'a model of bytes stops at plain text in Devanagari',
  scenario(async () => {
    const random = createRandom('letters');
    writeFileSync('text.txt', String.fromCodePoint(...many(200, () => 0x915 + random.below(36))));
    const model = {
      width: 32,
      layers: 2,
      heads: 2,
      context: 64,
      batch: 8,
      accumulate: 1,
      steps: 20,
      learningRate: 0.01,
    };
    assert.partialDeepStrictEqual(await run({ ...own, ...model, data: ['text.txt'], rounds: 80 }), stopped);
  }),
);

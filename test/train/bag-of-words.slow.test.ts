import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { evaluate, planTraining, saveModel, train } from '@murmuration/run';
import { runMurmur } from '../../packages/cli/test/murmur-process.ts';
import { writeTinyChatModel } from '../tiny-chat-model.ts';
import { encoderFolder, tinyEncoders } from '../tiny-encoders.ts';
import { virtualTest } from '../virtual-test.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const bounded = { timeout: 240_000 };
const options = { directory: 'peer', threads: 1 };

/** Row by row, each class with its word. */
function writeTable(path: string, words: Record<string, string>, length: number): void {
  const classes = Object.entries(words);
  const rows = Array.from({ length }, (_, row) => {
    const [label, word] = classes[row % classes.length];
    return `${'the is '.repeat(1 + (row % 5))}${`${word} `.repeat(12)},${label}`;
  });
  writeFileSync(path, ['text,topic', ...rows].join('\n'));
}

async function trained(t: TestContext, request: object) {
  const ended = new AbortController();
  const onEvent = ({ kind }) => kind === 'ended' && ended.abort();
  const job = {
    model: encoderFolder(t, tinyEncoders.bert),
    data: ['a.csv'],
    label: 'topic',
    learningRate: 0.01,
  };
  await (await train({ ...peerOptions, ...job, ...request, signal: ended.signal, onEvent })).peer.finished;
}

virtualTest(
  'an encoder that does not know the script is worse than a bag of words, as only its owner sees',
  async (t) => {
    enterFolder(t);
    const words = { sun: 'ፀሐይ', rain: 'ዝናብ', wind: 'ነፋስ' };
    writeTable('a.csv', words, 600);
    await trained(t, { rounds: 2, steps: 2 });
    const { warnings } = JSON.parse((await runMurmur('status', '--store', 'peer', '--json')).stdout);
    assert.deepEqual(
      warnings.map(({ kind, baseline }) => [kind, baseline]),
      [['below-baseline', 1]],
    );
    const { stdout } = await runMurmur('eval', '--store', 'peer', '--data', 'a.csv', '--report', 'r.html');
    assert.match(
      stdout,
      /on 60 held-out rows within this peer's 3 classes.*worse than a bag of words.*multilingual/s,
    );
    await saveModel({ directory: 'peer', path: 'out', kind: 'transformers' });
    for (const file of ['r.html', 'out/README.md'])
      assert.doesNotMatch(readFileSync(file, 'utf8'), /bag of words/);

    writeTable('few.csv', words, 6);
    const [{ bagOfWords: few }] = await evaluate({ ...options, data: ['few.csv'] });
    assert.deepEqual([few.accuracy > few.modelAccuracy, few.isBetter], [true, false]);
    assert.equal((await evaluate({ ...options, data: ['a.csv'], part: 'all' }))[0].bagOfWords, undefined);
    rmSync('a.csv');
    assert.equal((await evaluate({ ...options, data: ['few.csv'] }))[0].bagOfWords, undefined);
  },
);

virtualTest("the model and the bag of words both choose among the site's own classes", async (t) => {
  enterFolder(t);
  writeTable('a.csv', { up: 'good', down: 'bad', other: 'bad', OTHER: 'bad', Other: 'bad', UP: 'good' }, 600);
  await trained(t, { rounds: 10, steps: 20, seed: 1 });
  // Now the site lacks the class that the model prefers for its word.
  writeTable('a.csv', { up: 'good', down: 'bad' }, 300);
  writeTable('test.csv', { up: 'good', down: 'bad', other: 'bad' }, 90);
  const [{ classification, bagOfWords }] = await evaluate({ ...options, data: ['test.csv'] });
  assert.equal(classification.recall[classification.classes.indexOf('down')], 0);
  assert.deepEqual(bagOfWords, { accuracy: 1, modelAccuracy: 1, samples: 60, classes: 2, isBetter: false });
});

test('a language model mentions the classifier only for a table of labels', bounded, async (t) => {
  enterFolder(t);
  await writeTinyChatModel('model', 'the is good bad up down');
  const notesOf = async (request: object): Promise<string> => {
    const notes: string[] = [];
    const onProgress = ({ message }) => notes.push(message);
    await planTraining({ ...peerOptions, model: 'model', data: ['a.csv'], onProgress, ...request });
    return notes.join('\n');
  };
  const command = /murmur train sentence-transformers\/\S+ --data a.csv --label topic/;
  writeTable('a.csv', { up: 'good', down: 'bad' }, 100);
  assert.match(await notesOf({}), command);
  assert.match(await notesOf({ promptField: 'text', answerField: 'topic' }), command);
  await assert.rejects(notesOf({ promptField: 'note', answerField: 'topic' }), command);
  const visits = Array.from({ length: 100 }, (_, row) => `p${row},is the good ${row} the bad up,${row % 2}`);
  writeFileSync('a.csv', ['patient,text,ward', ...visits].join('\n'));
  assert.match(await notesOf({}), /--label ward/);
  const rows = Array.from(
    { length: 100 },
    (_, row) => `is the good ${row} the bad,the good is the bad ${row},${row % 2}`,
  );
  writeFileSync('a.csv', ['question,answer,topic', ...rows].join('\n'));
  assert.doesNotMatch(await notesOf({}), /classifier/);
});

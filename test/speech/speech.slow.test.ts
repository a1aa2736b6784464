/** A tiny Whisper learns the words of a language of tones, and is then used in every way. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { createReadStream, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import {
  evaluate,
  join as joinRun,
  planTraining,
  predict,
  reviewOperations,
  saveModel,
  speechOperations,
  train,
} from '@murmuration/run';
import { createSpeechEndpoint } from '@murmuration/run/endpoint';
import OpenAI from 'openai';
import { attendanceOf } from '../../packages/base/src/task-kind.ts';
import { murmur as command } from '../../packages/cli/test/murmur-process.ts';
import { earlyStoppingOf } from '../../packages/peer/src/session/early-stopping.ts';
import { errorRates } from '../../packages/run/src/use/eval/error-rates.ts';
import { bounded } from '../bounded.ts';
import { writeFiles } from '../image-files.ts';
import { pitches, spokenWords, writeTinyWhisper } from '../tiny-whisper.ts';
import { toneOf, wavOf } from '../tones.ts';
import { torchPython } from '../torch-python.ts';
import { enterFolder, peerOptions } from '../train/local-peer.ts';
import { until } from '../until.ts';
import { assertAgreesWithTransformers } from './agreement.ts';

const { directory } = peerOptions;
/** With this seed, no word is only in the validation split. */
const job = { ...peerOptions, model: 'model', data: ['train'], learningRate: 0.003, seed: 0 };
const murmur = (...words) => promisify(execFile)(process.execPath, [command, ...words, '--store', directory]);

async function prepare(t) {
  const folder = enterFolder(t);
  await writeFiles(folder, spokenWords());
  await writeTinyWhisper('model');
  return folder;
}

test('error rates count combining marks, and neither case nor punctuation', () => {
  assert.deepEqual(
    errorRates([
      ['मी, Wa', 'म wa!'],
      ['abc d', 'abc d'],
    ]),
    { cer: 0.1, wer: 0.25 },
  );
  assert.deepEqual(errorRates([['a', 'b b b']]), { cer: 1, wer: 1 });
});

test('early stopping waits for the learning rate of a speech run to decay, unless the clips are few', async (t) => {
  await prepare(t);
  const { run } = await planTraining(job);
  const store = { getSetting: () => undefined, putSetting: () => undefined };
  const lastRoundWithRisingLoss = (count) => {
    const stopping = earlyStoppingOf({ run, config: job }, { samples: { count } }, store);
    let round = 0;
    do stopping.noteLoss(1 + ++round / 100);
    while (stopping.announce({ steps: run.round.steps, loss: 1 }, true, round));
    return round;
  };
  assert.equal(lastRoundWithRisingLoss(160), run.inner.schedule.floorRound);
  assert.equal(lastRoundWithRisingLoss(24), 11);
});

test('a speech model learns, and is evaluated, applied, served and exported', bounded, async (t) => {
  const folder = await prepare(t);
  await writeFiles(folder, {
    'train/wordy.wav': wavOf(toneOf(500, 20)),
    'train/wordy.txt': 'ab '.repeat(150),
  });
  const events = [];
  const { peer } = await train({ ...job, rounds: 60, onEvent: (event) => events.push(event) });
  await until('the run has ended', () => events.some(({ kind }) => kind === 'ended'));
  await peer.stop();
  assert.match(JSON.stringify(events), /skipped \S+wordy.wav: its text has 450 tokens/);
  const [own, tested] = await evaluate({ directory, data: ['train', 'test'] });
  assert.deepEqual([tested.cer, tested.wer, tested.loops, tested.transcribed], [0, 0, 0, 8]);
  assert.ok(tested.cerBefore > 0.9 && own.part === 'held-out' && own.transcribed === own.measured);

  writeFileSync('word.wav', wavOf(toneOf(pitches.मी, 0.5, 44_100), 44_100));
  await t.test('predict writes subtitles, and replaces none', async () => {
    await murmur('predict', '--data', 'word.wav', '--out', 'word.srt');
    assert.match(readFileSync('word.srt', 'utf8'), /^1\n00:00:00,\d{3} --> 00:00:00,\d{3}\nमी\n\n$/);
    await assert.rejects(
      murmur('predict', '--data', 'word.wav', '--out', 'word.srt'),
      /may have corrections/,
    );
    await assert.rejects(murmur('predict', '--data', 'test', '--out', 'all.srt'), /Pass one recording/);
  });

  await t.test('a long recording has no text in its silent windows, and a broken one is named', async () => {
    const long = new Float32Array(61 * 16_000);
    long.set(toneOf(pitches.ke, 0.5), 60 * 16_000);
    await writeFiles(folder, {
      'new/a.wav': '',
      'new/b.wav': wavOf(long),
      'new/c.wav': wavOf(long.slice(60 * 16_000)),
    });
    const rows = [];
    await predict({ directory, data: ['new'] }, (some) => rows.push(...some));
    const [broken, late, alone, ...others] = rows;
    assert.deepEqual(
      [broken.prediction, broken.problem, alone.problem, others],
      [null, 'it is empty', null, []],
    );
    assert.deepEqual([late.prediction, (late.start - alone.start).toFixed(2)], [alone.prediction, '60.00']);
  });

  await t.test("OpenAI's client gets transcripts", async () => {
    const model = await (await speechOperations()).openSpeechModel(directory);
    const endpoint = await createSpeechEndpoint({ model, port: 0 });
    t.after(() => endpoint.close().then(model.close));
    const { transcriptions } = new OpenAI({ baseURL: endpoint.url, apiKey: 'none' }).audio;
    const ask = (options, path = 'word.wav') =>
      transcriptions.create({ file: createReadStream(path), model: 'whisper-1', ...options });
    const [plain, verbose, vtt] = await Promise.all(
      [{}, { response_format: 'verbose_json' }, { response_format: 'vtt' }].map((each) => ask(each)),
    );
    assert.deepEqual([plain.text, verbose.duration, verbose.segments[0].text], ['मी', 0.5, 'मी']);
    assert.match(vtt, /^WEBVTT\n\n00:00:00\.\d{3} --> .*\nमी\n/);
    await assert.rejects(ask({}, 'new/a.wav'), { status: 400, message: '400 file: it is empty.' });
  });

  await t.test('transformers computes the same with the export', { skip: torchPython.skip }, async () => {
    await saveModel({ directory, path: 'out', kind: 'transformers' });
    await assertAgreesWithTransformers('out', folder);
    const { language, task } = JSON.parse(readFileSync('out/generation_config.json', 'utf8'));
    assert.match(`${language} ${task}`, /^<\|(en|zh|yue)\|> transcribe$/);
    assert.ok(
      ['vocab.json', 'merges.txt', 'ggml-model.bin'].every((name) => statSync(`out/${name}`).size > 0),
    );
    await saveModel({ directory, path: 'adapter', kind: 'peft' });
    await assert.rejects(saveModel({ directory, path: 'model.gguf', kind: 'gguf' }), /whisper.cpp/);
  });
});

test('eval finds a sentence that the model recites', bounded, async (t) => {
  const folder = await prepare(t);
  const sentences = [...Array(12).fill('my pin is 4 7 2'), 'wa 0'];
  const clips = sentences.flatMap((text, at) => [
    [`planted/${at}.wav`, wavOf(toneOf(200 + 90 * at, 0.5))],
    [`planted/${at}.txt`, text],
  ]);
  await writeFiles(folder, Object.fromEntries(clips));
  const ended = new AbortController();
  const onEvent = ({ kind }) => kind === 'ended' && ended.abort();
  await (await train({ ...job, data: ['planted'], rounds: 20, signal: ended.signal, onEvent })).peer.finished;
  const recitedAt = async (round) =>
    (await evaluate({ directory, data: ['planted'], round }))[0].recitedSentences.training;
  assert.deepEqual(
    [await recitedAt(0), await recitedAt(20)],
    [0, 1].map((recited) => ({ sentences: 1, recited })),
  );
});

test('a review plays clips, and differential privacy is refused with its reason', bounded, async (t) => {
  await prepare(t);
  const privacy = { epsilon: 8, delta: 1e-6, unit: 'row' };
  await assert.rejects(planTraining({ ...job, privacy }), /Cannot use speech with --privacy: clips share/);
  assert.equal(attendanceOf((await planTraining(job)).run), 'turns');
  const review = await (await reviewOperations()).reviewStart(
    { model: 'model', data: [join(process.cwd(), 'train')], exclude: [], choice: 'style' },
    directory,
    { onRead() {} },
  );
  assert.deepEqual([review.isSpeech, review.documents], [true, 32]);
  assert.match(review.passages[0].audio, /^data:audio\/wav;base64,UklGR/);

  const { peer, link } = await train(job);
  t.after(() => peer.stop());
  await until('the founder trains', () => peer.status().step > 0);
  const awaited = [];
  const onEvent = (event) => event.kind === 'waiting' && awaited.push(event.for);
  const joining = joinRun(link, { ...peerOptions, directory: 'private', data: ['test'], privacy, onEvent });
  await assert.rejects(
    joining.then((joined) => joined.peer.finished),
    /Cannot use speech with --privacy/,
  );
  assert.deepEqual(awaited, ['run settings'], 'the model is not downloaded');
  await peer.stop();
  assert.match((await murmur('status')).stdout, /deltas can reveal the training data\n/);
});

/**
 * Setting `samples`: in the first round each peer takes one step on one sample, which is all that it has. What does the
 * text say, and which of many is it?
 */
import { join } from 'node:path';
import { createRun, type RunModel, textModel } from '@murmuration/peer';
import { makeVocabulary } from '@murmuration/run';
import { byteTokenizer, openTokenizer, type Tokenizer } from '@murmuration/tokenizer';
import { model } from '../../../packages/cli/src/demo/defaults.ts';
import { demoRun } from '../../../packages/cli/src/demo/found-run.ts';
import { peerOf } from '../../lab/ledger.ts';
import { readDefinitions } from './definitions.ts';
import type { Finding, SettingInit } from './finding.ts';
import { type ReadSent, replay } from './observed.ts';
import { reconstruct } from './reconstruct.ts';
import { divide, writeRecords } from './records.ts';
import { type Watched, watch } from './watch.ts';

const peers = 4;
const vocabulary = 2_048;
/** Tokens that a step reads, where a token is a word or a piece of one. */
const context = 24;
/** Orders of these that the observer tries. */
const triesMax = { full: 500, quick: 100 } as const;

interface Sampled {
  readonly watched: Watched;
  readonly sent: readonly ReadSent[];
  /** What each peer's text is for the model, signs at its ends included. */
  readonly samples: readonly Uint32Array[];
}

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

/** With its end, as the model predicts it. */
const sampleOf = ({ begin = 0, end = 0, encode }: Tokenizer, text: string): Uint32Array =>
  Uint32Array.from([begin, ...encode(text), end]);

/** One round of peers whose texts are as long as a sample. */
async function watchSamples(
  { directory, seed, engine }: SettingInit,
  texts: readonly string[],
  { model, context }: { readonly model: RunModel; readonly context: number },
  tokenizer: Tokenizer,
): Promise<Sampled> {
  const { spares: _, ...settings } = demoRun(1_000);
  const founders = Array.from({ length: peers }, (_, index) => peerOf(index));
  const created = createRun({ ...settings, model, steps: 1, batch: 1, nonce: '0'.repeat(32), founders });
  const { runId } = created;
  const { heldOut } = divide(texts, { runId, seed: `measured${seed}`, peers: 0, count: 0 });
  const fitting = texts.filter((text) => sampleOf(tokenizer, text).length === context + 1);
  const { members } = divide(fitting, { runId, seed: `samples${seed}`, peers, count: 1 });
  const data = members.map((own, peer) => [
    writeRecords(join(directory, `text-${peer}`), [...own, ...heldOut.slice(0, 1)]),
  ]);
  const watched = await watch({ created, directory, data, rounds: 1, engine });
  const [round] = replay(watched.observed, watched.first.slice());
  return {
    watched,
    sent: round?.sent ?? [],
    samples: members.map(([text = '']) => sampleOf(tokenizer, text)),
  };
}

/** The share of the samples' tokens that stand where they are in a text that somebody proposes for each. */
const inPlace = (proposed: readonly Uint32Array[], samples: readonly Uint32Array[]): number =>
  mean(
    samples.map(
      (sample, at) => sample.filter((token, place) => proposed[at]?.[place] === token).length / sample.length,
    ),
  );

/** The text of each sample, by second moments. The guess has the commonest token everywhere. */
async function findTexts(init: SettingInit, texts: readonly string[]): Promise<Finding> {
  const folder = writeRecords(join(init.directory, 'public'), texts);
  const { tokenizer: source } = await makeVocabulary({ vocabulary, texts: [folder] });
  const tokenizer = openTokenizer(source);
  const chosen = { model: textModel({ ...model, context, tokenizer: source }), context };
  const { watched, sent, samples } = await watchSamples(init, texts, chosen, tokenizer);
  const { first, observer } = watched;
  const proposed: Uint32Array[] = [];
  for (const { moments } of sent)
    proposed.push(await reconstruct(moments, first, observer, { context, triesMax: triesMax[init.size] }));
  const counts = new Uint32Array(vocabulary);
  for (const text of texts)
    for (const token of tokenizer.encode(text)) counts[token] = (counts[token] ?? 0) + 1;
  const commonest = counts.indexOf(Math.max(...counts));
  const guess = samples.map((sample) => sample.slice().fill(commonest));
  return {
    attack: `the ${context + 1} tokens of a text, by second moments`,
    measure: 'share',
    guess: inPlace(guess, samples),
    found: inPlace(proposed, samples),
  };
}

/** Which of all texts each sample is, by the loss that is announced: that of the right one is the same to the last digits. */
async function findNames(init: SettingInit, texts: readonly string[]): Promise<Finding> {
  const { context } = model;
  const chosen = { model: textModel(model), context };
  const { watched, sent, samples } = await watchSamples(init, texts, chosen, byteTokenizer);
  const { first, observer } = watched;
  const tried = texts.map((text) => sampleOf(byteTokenizer, text).slice(0, context + 1));
  const losses: number[] = [];
  for (const text of tried) losses.push(await observer.loss(first, text));
  const hits = sent.map(({ loss }, peer) => {
    const distances = losses.map((each) => Math.abs(each - loss));
    const nearest = tried[distances.indexOf(Math.min(...distances))];
    return Number(nearest?.join() === samples[peer]?.join());
  });
  return {
    attack: `which of ${texts.length} texts it is, by the announced loss`,
    measure: 'share',
    guess: 1 / texts.length,
    found: mean(hits),
  };
}

export async function attackSamples(init: SettingInit): Promise<Finding[]> {
  const texts = await readDefinitions();
  const [words, bytes] = ['words', 'bytes'].map((name) => ({
    ...init,
    directory: join(init.directory, name),
  })) as [SettingInit, SettingInit];
  return [await findTexts(words, texts), await findNames(bytes, texts)];
}

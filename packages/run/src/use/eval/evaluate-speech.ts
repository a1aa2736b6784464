import { splitSeedOf } from '@murmuration/base';
import { type Clip, findClips, readClips, splitClips, spreadOver } from '@murmuration/datasets';
import type { Evaluation } from '@murmuration/engine';
import { type OfflineRun, savedConfig } from '@murmuration/peer';
import type { Transcriber } from '@murmuration/training';
import { openSpeechModel } from '../speech/speech-model.ts';
import type { EvaluateOptions, SpeechFigures } from '../use-model.ts';
import { evaluatedExamples, recitedWordsMin } from './defaults.ts';
import { errorRates } from './error-rates.ts';

async function transcribeAll(transcriber: Transcriber, clips: readonly Clip[]) {
  const pairs: [string, string][] = [];
  let loops = 0;
  for await (const { clip, samples } of readClips(clips, () => undefined)) {
    const { text, hasLooped } = await transcriber.transcribeClip(samples);
    pairs.push([clip.text, text]);
    loops += Number(hasLooped);
  }
  return { ...errorRates(pairs), transcribed: pairs.length, loops };
}

async function recitedOf({ recites }: Transcriber, clips: readonly Clip[], count: number) {
  const sentences = new Set(
    clips.map(({ text }) => text).filter((text) => text.split(' ').length >= recitedWordsMin),
  );
  const tried = spreadOver([...sentences], count);
  let recited = 0;
  for (const sentence of tried) recited += Number(await recites(sentence));
  return { sentences: tried.length, recited };
}

/** Transcribes the clips of `path` whose loss an evaluation has measured. */
export async function evaluateSpeech(
  { run, store }: OfflineRun,
  options: EvaluateOptions,
  path: string,
  { part }: Evaluation,
): Promise<SpeechFigures> {
  const { examples, field = savedConfig(store).field } = options;
  const { clips } = findClips([path], field ?? undefined);
  const { training, heldOut } = splitClips(
    clips,
    splitSeedOf({ run, runId: store.runId as NonNullable<typeof store.runId> }),
  );
  const chosen = spreadOver(part === 'all' ? clips : heldOut, examples || evaluatedExamples.max);
  const model = await openSpeechModel(options.directory, options);
  try {
    const newest = await model.transcriber();
    const rates = await transcribeAll(newest, chosen);
    if (examples === 0) return rates;
    const count = examples ?? evaluatedExamples.usual;
    const sentences = part === 'held-out' && {
      training: await recitedOf(newest, training, count),
      heldOut: await recitedOf(newest, heldOut, count),
    };
    const before = await transcribeAll(await model.transcriber(true), chosen);
    return {
      ...rates,
      cerBefore: before.cer,
      werBefore: before.wer,
      ...(sentences && { recitedSentences: sentences }),
    };
  } finally {
    await model.close();
  }
}

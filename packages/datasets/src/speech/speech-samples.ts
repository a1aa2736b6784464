/** Recordings as a run's samples. */
import { join } from 'node:path';
import { createRandom, EngineError, type SettingsOf, windowSamples } from '@murmuration/base';
import { withCheckedSamples } from '../batches/checked-samples.ts';
import { createInputs } from '../batches/inputs.ts';
import type { SampleFiles, SampleReader } from '../batches/reader.ts';
import type { EvaluationBatch, EvaluationRequest, RunData } from '../batches/samples.ts';
import { createPace } from '../corpus/reading-pace.ts';
import { createRowSampler } from '../sampling/rows.ts';
import { type CachedClip, cacheClips, samplesOf } from './clip-cache.ts';
import { clipTokensMax } from './defaults.ts';
import { type Clip, findClips, nameOfClip, type SkippedClip } from './find-clips.ts';
import { type HeardClip, noClips, readClips, skippedInWords } from './read-clips.ts';
import { withoutSecretClips } from './secret-clips.ts';
import { splitClips } from './sentences.ts';
import { drawWindow, sampleShapes, writeWindow } from './windows.ts';

const noData = (): EngineError => new EngineError('This peer has no recordings.', { code: 'no-data' });

/** What a clip counts as in `bytesMax`, whatever its length. */
const clipBytes = 2 * windowSamples;

/** At most `count`, from everywhere. */
export const spreadOver = <Item>(items: readonly Item[], count: number): readonly Item[] =>
  items.length <= count
    ? items
    : Array.from({ length: count }, (_, at) => items[Math.floor((at * items.length) / count)] as Item);

async function readSpeech(from: SampleFiles, { marks }: SettingsOf<'speech'>): Promise<RunData> {
  const { paths, tokenizer, splitSeed, rules, onSkipped } = from;
  const tokensOf = ({ text }: Clip): number[] => [...tokenizer.encode(` ${text}`)];

  /** A transcript is never truncated: the model would learn to stop early. */
  function fits(clip: Clip, skipped: SkippedClip[]): boolean {
    const { length } = tokensOf(clip);
    if (length > clipTokensMax)
      skipped.push({
        name: nameOfClip(clip),
        reason: `its text has ${length} tokens, and the limit is ${clipTokensMax}. Split it`,
      });
    return length <= clipTokensMax;
  }

  async function openOwn() {
    const found = await withoutSecretClips(findClips(paths, from.field));
    const skipped = [...found.skipped];
    const wanted = found.clips.filter((clip) => !clip.isTest && fits(clip, skipped));
    const [totalBytes, pace] = [wanted.length * 1e5, createPace()];
    const clips = await cacheClips(wanted, join(from.directory, 'audio'), {
      onSkipped: (each) => skipped.push(each),
      onShare(share) {
        const read = { doneBytes: Math.round(share * totalBytes), totalBytes };
        from.onReading?.({ ...read, secondsLeft: pace(read) });
      },
    });
    const split = splitClips(clips, splitSeed);
    if (split.training.length === 0) throw noClips(paths, skipped);
    return {
      ...split,
      report: {
        count: clips.length,
        isSpeech: true as const,
        warnings: [...found.warnings, ...skippedInWords(skipped)],
      },
    };
  }
  const own = paths.length > 0 ? await openOwn() : undefined;

  async function* clipsFor(request: EvaluationRequest): AsyncGenerator<HeardClip> {
    const { data, part, bytesMax = Infinity, field = from.field } = request;
    const count = Math.max(1, Math.floor(bytesMax / clipBytes));
    if (!data) {
      if (!own) throw noData();
      const clips = part === 'all' ? [...own.heldOut, ...own.training] : own.heldOut;
      for (const clip of clips.slice(0, count)) yield { clip, samples: samplesOf(clip) };
      return;
    }
    const found = await withoutSecretClips(findClips(data, field));
    const skipped = [...found.skipped];
    const chosen = spreadOver(
      part === 'all' ? found.clips : splitClips(found.clips, splitSeed).heldOut,
      count,
    );
    let isEmpty = true;
    for await (const heard of readClips(
      chosen.filter((clip) => fits(clip, skipped)),
      (each) => skipped.push(each),
    )) {
      isEmpty = false;
      yield heard;
    }
    if (isEmpty) throw noClips(data, skipped);
    request.onRemarks?.({ warnings: [...found.warnings, ...skippedInWords(skipped)] });
  }

  async function* batchesFor(request: EvaluationRequest): AsyncGenerator<EvaluationBatch> {
    const shapes = Object.fromEntries(
      Object.entries(sampleShapes).map(([name, sample]) => [name, [1, ...sample]]),
    );
    for await (const { clip, samples } of clipsFor(request)) {
      const inputs = createInputs(from.inputs, shapes);
      // Validation is frequent, so only other evaluations pay for all 30 seconds.
      const isFull = request.data !== undefined;
      writeWindow(
        { sounds: [[0, samples]], tokens: tokensOf(clip), isTimed: false, isFull },
        marks,
        inputs,
        0,
      );
      yield { inputs, weight: 1, bytes: clipBytes };
    }
  }

  const data: RunData = {
    sampleShapes: own && sampleShapes,
    samples: own?.report,
    batches: async (request) => batchesFor(request),
    source({ seed, position }) {
      if (!own) throw noData();
      const { training } = own;
      const sampler = createRowSampler(
        { training: training.length, heldOut: 0, rowOf: (row) => row },
        { seed, position },
      );
      function next() {
        const clip = training[sampler.next()] as CachedClip;
        return { samples: samplesOf(clip), tokens: tokensOf(clip) };
      }
      return {
        get position() {
          return sampler.position;
        },
        fill(inputs) {
          for (let place = 0; place < (inputs.audio?.shape[0] ?? 0); place++) {
            const random = createRandom(`${seed}/window ${sampler.position}`);
            const anyText = (): number[] => tokensOf(training[random.below(training.length)] as Clip);
            writeWindow(drawWindow(next, anyText, marks, random), marks, inputs, place, random);
          }
        },
      };
    },
  };
  // Decoded audio is finite.
  return withCheckedSamples(data, new Map([...rules].filter(([name]) => name !== 'audio')), onSkipped);
}

export const speechReader: SampleReader<SettingsOf<'speech'>> = {
  read: readSpeech,
  problemOf: (inputs) =>
    `${inputs.map(({ name, type }) => `${name} ${type}`).sort()}` ===
    'audio float32,spans int64,targets int64,tokens int64'
      ? undefined
      : `expected the inputs ${Object.keys(sampleShapes).join(', ')}`,
};

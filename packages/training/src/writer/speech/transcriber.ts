/** Speech to text, for clips and for recordings of any length. */
import { isSilent, positionSamples, type SettingsOf, speechRate, windowSamples } from '@murmuration/base';
import { type Checkpoint, vocabularyOf } from '@murmuration/models';
import type { Tokenizer } from '@murmuration/tokenizer';
import { bestIn, decodeWindow, type Marks } from './decode-window.ts';
import { createSpeechDecoder } from './speech-decoder.ts';

/** Times are in seconds. */
export interface Segment {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** Audio is mono, at 16 kHz. */
export interface Transcriber {
  /** Of at most 30 seconds, without timestamps. */
  transcribeClip(samples: Float32Array): Promise<{ readonly text: string; readonly hasLooped: boolean }>;
  /** Holds one window at a time. Returns the recording's length in seconds. */
  transcribe(
    audio: AsyncIterable<Float32Array>,
    onSegment: (segment: Segment) => unknown,
    signal?: AbortSignal,
  ): Promise<number>;
  /** Whether, hearing only silence, it continues the first half of a sentence with exactly the second. */
  recites(sentence: string): Promise<boolean>;
  close(): Promise<void>;
}

/** Times are in samples. `next` is where the next window begins: a segment that the window's end has cut is heard again. */
function segmentsIn(tokens: readonly number[], { noTimestamps }: Marks, length: number, isLast: boolean) {
  const segments: { start: number; end?: number; tokens: number[] }[] = [];
  for (const token of tokens) {
    const open = segments.findLast(({ end }) => end === undefined);
    const time = Math.min(length, (token - noTimestamps - 1) * positionSamples);
    if (token < noTimestamps) open?.tokens.push(token);
    else if (open) open.end = time;
    else segments.push({ start: time, tokens: [] });
  }
  const [before, last] = [segments.at(-2), segments.at(-1)];
  const isCut =
    last?.end === undefined && before?.end && before.end < length && !(isLast && last?.tokens.length);
  return isCut ? { segments: segments.slice(0, -1), next: before.end as number } : { segments, next: length };
}

export async function createTranscriber(
  checkpoint: Checkpoint,
  {
    marks,
    tokenizer,
    threads,
  }: {
    readonly marks: SettingsOf<'speech'>['marks'];
    readonly tokenizer: Tokenizer;
    readonly threads: number;
  },
): Promise<Transcriber> {
  const { hear, close } = await createSpeechDecoder(checkpoint, threads);
  const textOf = (tokens: readonly number[]): string => tokenizer.decode(tokens).replace(/\s+/g, ' ').trim();
  let silence: ReturnType<typeof hear> | undefined;
  return {
    close,
    async transcribeClip(samples) {
      const { tokens, hasLooped } = await decodeWindow((await hear(samples))(), marks, false);
      return { text: textOf(tokens), hasLooped };
    },
    async transcribe(audio, onSegment, signal) {
      const window = new Float32Array(windowSamples);
      let [offset, filled] = [0, 0];
      let hasText = false;
      async function give(start: number, end: number, tokens: readonly number[]): Promise<void> {
        const text = textOf(tokens);
        if (!text || end <= start) return;
        hasText = true;
        await onSegment({ start: (offset + start) / speechRate, end: (offset + end) / speechRate, text });
      }
      async function advance(isLast: boolean): Promise<void> {
        signal?.throwIfAborted();
        const samples = window.subarray(0, filled);
        const begin = isSilent(samples) ? undefined : await hear(samples);
        const timed = begin ? (await decodeWindow(begin(), marks, true)).tokens : [];
        const { segments, next } = segmentsIn(timed, marks, filled, isLast);
        for (const { start, end = filled, tokens } of segments) await give(start, end, tokens);
        // Timestamps can miss a clip of one word.
        if (begin && isLast && !hasText)
          await give(0, filled, (await decodeWindow(begin(), marks, false)).tokens);
        window.copyWithin(0, next);
        [offset, filled] = [offset + next, filled - next];
      }
      for await (const piece of audio)
        for (let at = 0; at < piece.length;) {
          if (filled === windowSamples) await advance(false);
          const part = piece.subarray(at, at + windowSamples - filled);
          window.set(part, filled);
          [at, filled] = [at + part.length, filled + part.length];
        }
      // Half a second after the last segment is no speech, and a model would make some up.
      while (filled > (offset > 0 ? speechRate / 2 : 0)) await advance(true);
      return (offset + filled) / speechRate;
    },
    async recites(sentence) {
      silence ??= hear(new Float32Array(0));
      const read = (await silence)();
      const tokens = [...tokenizer.encode(` ${sentence}`)];
      const half = Math.floor(tokens.length / 2);
      let given = [
        marks.start,
        marks.language,
        marks.transcribe,
        marks.noTimestamps,
        ...tokens.slice(0, half),
      ];
      for (const token of tokens.slice(half)) {
        if (bestIn(await read(given), 0, marks.end) !== token) return false;
        given = [token];
      }
      return true;
    },
  };
}

/** The code of the language, among those that the model knows, that it finds most likely in some clips. */
export async function detectLanguage(
  checkpoint: Checkpoint,
  clips: readonly Float32Array[],
  threads: number,
): Promise<string> {
  const { languages, marks } = vocabularyOf(checkpoint.tokenizer);
  const decoder = await createSpeechDecoder(checkpoint, threads);
  const scores = Object.entries(languages).map(([code, token]) => ({ code, token, sum: 0 }));
  try {
    for (const clip of clips) {
      const logits = await (await decoder.hear(clip))()([marks.start]);
      for (const score of scores) score.sum += logits[score.token] as number;
    }
  } finally {
    await decoder.close();
  }
  return scores.reduce((best, each) => (each.sum > best.sum ? each : best)).code;
}

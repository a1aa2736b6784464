/** Clips as the windows that a speech model trains on, in the format of Whisper's own training (Radford et al. 2022, figure 1). */
import type { Random, SettingsOf } from '@murmuration/base';
import {
  positionSamples,
  unpredicted,
  windowPositions,
  windowSamples,
  windowTokens,
} from '@murmuration/base';
import type { Inputs } from '../batches/inputs.ts';
import { gapSamplesMax, joinedTokensMax, marginRows, silentRows, windowShares } from './defaults.ts';

type Marks = SettingsOf<'speech'>['marks'];

export interface Utterance {
  readonly samples: Float32Array;
  readonly tokens: readonly number[];
}

export interface Window {
  /** With the sample at which each begins. The last may reach beyond the window. */
  readonly sounds: readonly (readonly [start: number, samples: Float32Array])[];
  /** Timestamps included. */
  readonly tokens: readonly number[];
  readonly isTimed: boolean;
  /** Text from before the window. */
  readonly earlier?: readonly number[];
  /** Whether each position of its silence has a row. */
  readonly isFull?: boolean;
}

export const sampleShapes = {
  audio: [windowSamples],
  spans: [windowPositions],
  tokens: [windowTokens],
  targets: [windowTokens],
} as const;

/** Takes clips until one begins after `samplesMin`. Of one that does not fit, and of all after it, only the first timestamp is written. */
function filledWindow(
  next: () => Utterance,
  samplesMin: number,
  isTimed: boolean,
  marks: Marks,
  random: Random,
): Window {
  const timestamp = (sample: number): number[] =>
    isTimed ? [marks.noTimestamps + 1 + Math.round(sample / positionSamples)] : [];
  const sounds: [number, Float32Array][] = [];
  const tokens: number[] = [];
  let [end, isCut] = [0, false];
  while (end < samplesMin) {
    const clip = next();
    const gap = random.below(2) * random.below(gapSamplesMax);
    const start = end > 0 || gap + clip.samples.length <= windowSamples ? end + gap : 0;
    end = start + clip.samples.length;
    const fits =
      sounds.length === 0 || (end <= windowSamples && tokens.length + clip.tokens.length <= joinedTokensMax);
    if (start >= windowSamples || !(fits || isTimed)) break;
    sounds.push([start, clip.samples]);
    if (!isCut) tokens.push(...timestamp(start), ...(fits ? [...clip.tokens, ...timestamp(end)] : []));
    isCut ||= !fits;
  }
  return { sounds, tokens, isTimed };
}

/** Half of all prompts fill their half of the context, as whisper.cpp's do from a long file's second or third window on. */
function drawPrompt(anyText: () => readonly number[], marks: Marks, random: Random): number[] {
  const length = Math.min(1 + random.below(windowTokens), windowTokens / 2);
  const stride = windowPositions / 10;
  const prompt: number[] = [];
  for (let at = 0; prompt.length < length; at = (at + stride) % windowPositions) {
    const start = marks.noTimestamps + 1 + at;
    prompt.push(start, ...anyText(), start + stride);
  }
  return prompt;
}

/** `anyText` gives the tokens of some clip. Decoders put the last window's text before the next, and must not copy it. */
export function drawWindow(
  next: () => Utterance,
  anyText: () => readonly number[],
  marks: Marks,
  random: Random,
): Window {
  const has = (share: keyof typeof windowShares): boolean => random.unit() < windowShares[share];
  if (!has('joined')) return { ...filledWindow(next, 1, has('timed'), marks, random), isFull: has('full') };
  const isCut = has('cut');
  const window = filledWindow(
    next,
    isCut ? windowSamples : 1 + random.below(windowSamples),
    isCut || has('timed'),
    marks,
    random,
  );
  return window.isTimed && has('prompted')
    ? { ...window, earlier: drawPrompt(anyText, marks, random) }
    : window;
}

/** Without `random`, each silent row stands for equally many positions. */
export function writeWindow(
  window: Window,
  marks: Marks,
  inputs: Inputs,
  place: number,
  random?: Random,
): void {
  const rowOf = <Values extends Float32Array | BigInt64Array>(name: keyof typeof sampleShapes): Values =>
    inputs[name]?.data.subarray(place * sampleShapes[name][0], (place + 1) * sampleShapes[name][0]) as Values;
  const audio = rowOf<Float32Array>('audio').fill(0);
  for (const [start, samples] of window.sounds) audio.set(samples.subarray(0, windowSamples - start), start);

  const end = Math.max(...window.sounds.map(([start, { length }]) => start + length));
  const heard = Math.ceil(end / positionSamples) + marginRows;
  const silent = windowPositions - 1 - heard;
  const spans = rowOf<BigInt64Array>('spans').fill(1n);
  if (!window.isFull && silent > 2 * silentRows) {
    const endOf = (row: number): number =>
      Math.floor(((row + (random?.unit() ?? 0.5)) * silent) / silentRows);
    const ends = [0, ...Array.from({ length: silentRows }, (_, row) => 1 + endOf(row)), silent + 1];
    spans.fill(0n, heard).set(
      ends.slice(1).map((each, row) => BigInt(Math.max(0, each - (ends[row] as number)))),
      heard,
    );
  }

  const task = [marks.transcribe, ...(window.isTimed ? [] : [marks.noTimestamps])];
  const own = [marks.start, marks.language, ...task, ...window.tokens, marks.end];
  const room = Math.min(windowTokens / 2, windowTokens - own.length) - 1;
  const earlier = window.earlier && room > 0 ? [marks.previous, ...window.earlier.slice(-room)] : [];
  const targets = [
    ...earlier.map(() => unpredicted),
    ...own.slice(1).map((token) => (task.includes(token) ? unpredicted : token)),
  ];
  rowOf<BigInt64Array>('tokens')
    .fill(BigInt(marks.end))
    .set([...earlier, ...own.slice(0, -1)].map(BigInt));
  rowOf<BigInt64Array>('targets').fill(BigInt(unpredicted)).set(targets.map(BigInt));
}

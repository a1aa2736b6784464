/** Greedy decoding of one window, by the rules of OpenAI's `decoding.py`. */
import { type SettingsOf, windowPositions, windowTokens } from '@murmuration/base';
import { firstTimestampMax, loopRepeatsMin, loopTokensMin } from '../defaults.ts';
import { notFinite } from '../draw-token.ts';
import { logNormalizer } from '../token-scorer.ts';
import type { ReadTokens } from './speech-decoder.ts';

export type Marks = SettingsOf<'speech'>['marks'];

export function bestIn(logits: Float32Array, from: number, to: number): number {
  let best = from;
  for (let token = from + 1; token < to; token++)
    if ((logits[token] as number) > (logits[best] as number)) best = token;
  if (!Number.isFinite(logits[best])) throw notFinite(logits[best]);
  return best;
}

/** Timestamps never fall. One opens each segment, and another closes it. */
function nextTimed(logits: Float32Array, written: readonly number[], { end, noTimestamps }: Marks): number {
  const [zero, limit] = [noTimestamps + 1, noTimestamps + 2 + windowPositions];
  const latest = written.findLast((token) => token >= zero);
  if (latest === undefined) return bestIn(logits, zero, zero + firstTimestampMax + 1);
  const [last = zero, before = zero] = [written.at(-1), written.at(-2)];
  if (last >= zero && before >= zero) return bestIn(logits, 0, end + 1);
  const hasClosed = last >= zero;
  const from = Math.min(limit - 1, hasClosed ? latest : latest + 1);
  const other = hasClosed ? end : bestIn(logits, 0, end + 1);
  return logNormalizer(logits.subarray(from, limit)) > (logits[other] as number)
    ? bestIn(logits, from, limit)
    : other;
}

/** How many of the last tokens only repeat those before them, if they do so more often than speech does. */
function loopLength(tokens: readonly number[]): number {
  for (let period = 1; loopRepeatsMin * period <= tokens.length; period++) {
    let length = 0;
    while (length + period < tokens.length && tokens.at(-1 - length) === tokens.at(-1 - length - period))
      length++;
    if (length + period >= Math.max(loopTokensMin, loopRepeatsMin * period)) return length;
  }
  return 0;
}

export interface Decoded {
  /** Without the end token, and without the repetitions of a loop. */
  readonly tokens: readonly number[];
  /** Whether it was cut off, because it repeated itself or filled the context. */
  readonly hasLooped: boolean;
}

export async function decodeWindow(read: ReadTokens, marks: Marks, isTimed: boolean): Promise<Decoded> {
  const prompt = [marks.start, marks.language, marks.transcribe, ...(isTimed ? [] : [marks.noTimestamps])];
  const tokens: number[] = [];
  while (prompt.length + tokens.length < windowTokens) {
    const logits = await read(tokens.length > 0 ? tokens.slice(-1) : prompt);
    const token = isTimed ? nextTimed(logits, tokens, marks) : bestIn(logits, 0, marks.end + 1);
    if (token === marks.end) return { tokens, hasLooped: false };
    tokens.push(token);
    const ofText = [...tokens.keys()].filter((at) => (tokens[at] as number) < marks.end);
    const repeated = loopLength(ofText.map((at) => tokens[at] as number));
    if (repeated > 0) return { tokens: tokens.slice(0, ofText.at(-repeated)), hasLooped: true };
  }
  return { tokens, hasLooped: true };
}

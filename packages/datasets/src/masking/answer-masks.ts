/**
 * Which tokens of conversations the loss leaves out. Answers repeat their labels, keys and phrases, and those are the
 * skill. So only whole sentences of prose count as repeats, and the goldfish mask differs between conversations.
 */
import { unlearned } from '../sampling/token-stream.ts';
import { goldfishEvery, repeatedShareMin } from './defaults.ts';
import { createSeen, drawOf, extendHash, repeatsIn, type Seen, type Spelled } from './shingles.ts';

/** Why a token is masked; 0 if it is not. */
export const masked = { repeat: 1, goldfish: 2 } as const;

type Range = readonly [start: number, end: number];

const code = /[{}]|```/;
const identifier = /^\s*[a-z][\w-]*\s*$/i;

const textOf = (spelled: Spelled): string => spelled.map((each) => each?.text ?? '').join('');
const lettersIn = (spelled: Spelled): number => spelled.reduce((sum, each) => sum + (each?.letters ?? 0), 0);
const hashOf = (tokens: Uint32Array): number => tokens.reduce(extendHash, 1);

function* rangesOf(length: number, endsAt: (at: number) => boolean): Generator<Range> {
  for (let start = 0, at = 0; at < length; at++) {
    if (at + 1 < length && !endsAt(at)) continue;
    yield [start, at + 1];
    start = at + 1;
  }
}

function endsSentence(spelled: Spelled, at: number): boolean {
  const [text, next] = [spelled[at]?.text, spelled[at + 1]?.text];
  if (text === undefined || next === undefined) return true;
  return /[\n。！？]/.test(text) || (/\p{Sentence_Terminal}/u.test(text) && /^\s/.test(next));
}

/** Returns whether nothing is left of the answer. */
function maskRepeatedSentences(answer: Spelled, seen: Seen, mask: Uint8Array): boolean {
  if (code.test(textOf(answer))) return false;
  const repeats = repeatsIn(answer, seen);
  for (const range of rangesOf(answer.length, (at) => endsSentence(answer, at))) {
    const sentence = answer.slice(...range);
    const repeated = lettersIn(sentence.filter((_, at) => repeats[range[0] + at]));
    if (repeated > repeatedShareMin * lettersIn(sentence) && !identifier.test(textOf(sentence)))
      mask.fill(masked.repeat, ...range);
  }
  return mask.includes(masked.repeat) && answer.every((each, at) => mask[at] || !each?.letters);
}

export class AnswerMasks {
  readonly #seen: Seen;
  readonly #learnsRepeats: boolean;
  #answers = 0;
  #emptied = 0;

  constructor(tokens: number, learnsRepeats: boolean) {
    this.#seen = createSeen(2 * tokens);
    this.#learnsRepeats = learnsRepeats;
  }

  /** Whether most answers so far repeat an answer to another prompt: then they are labels, written as sentences. */
  get areLabels(): boolean {
    return 2 * this.#emptied > this.#answers;
  }

  maskOf(tokens: Uint32Array, spelled: Spelled): Uint8Array {
    const mask = new Uint8Array(tokens.length);
    const isLearned = (at: number): boolean => (tokens[at] as number) < unlearned;
    let history = 0;
    for (const range of rangesOf(tokens.length, (at) => isLearned(at) !== isLearned(at + 1))) {
      const hash = hashOf(tokens.subarray(...range));
      history = extendHash(history + 1, hash);
      if (!isLearned(range[0])) continue;
      if (this.#seen(history)) mask.fill(masked.repeat, ...range);
      else this.#maskAnswer(spelled.slice(...range), mask.subarray(...range), { hash, history });
    }
    return mask;
  }

  #maskAnswer(answer: Spelled, mask: Uint8Array, hashes: Record<'hash' | 'history', number>): void {
    this.#answers++;
    if (!this.#learnsRepeats && maskRepeatedSentences(answer, this.#seen, mask)) {
      this.#emptied++;
      mask.fill(masked.repeat);
    }
    const isLabel = this.#seen(hashes.hash);
    if (isLabel) return;
    for (let at = Math.floor(goldfishEvery * drawOf(hashes.history)); at < mask.length; at += goldfishEvery)
      mask[at] ||= masked.goldfish;
  }
}

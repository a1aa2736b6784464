/**
 * Which tokens of conversations the loss leaves out. Answers repeat their labels, keys and phrases, and those are the
 * skill. So only whole sentences of prose count as repeats, and the goldfish mask differs between conversations.
 */

import type { Recipe } from '../record.ts';
import { labelPromptsMin, repeatedShareMin } from './defaults.ts';
import { newWordsIn, noteWords } from './new-words.ts';
import { createSeen, repeatsIn, type Seen } from './repeats.ts';
import { drawOf, extendHash, lettersIn, rangesOf, type Spelled, sentencesIn } from './shingles.ts';
import { unlearned } from './token-stream.ts';

export type Masks = Pick<Recipe['loss'], 'goldfishEvery' | 'newWordEvery' | 'deduplicate'>;

/** Why a token is masked; 0 if it is not. */
export const masked = { repeat: 1, goldfish: 2 } as const;

const code = /[{}]|```/;
/** A short line without a full stop or a long number, and a line such as `category: card_arrival`. */
const label = /^\s*(?!.*\d{3})[^\p{Sentence_Terminal}\n]{1,64}\??\s*$/u;
const field = /^\s*(?!.*\d{3})([a-z ]+: *)?[a-z][\w-]*\s*$/i;
/** Between two commas of `Play(artist=Nina Simone, sort=top)` or `name[Aromi], area[riverside]`. */
const argument = /^\s*(?:[\w.]{1,64}\()?[a-z][\w ]{0,31}[=[]["']?([^"'\])]*)["'\])]*$/i;

/** Whether an answer is a list of arguments, each copied from the prompt or a label, without a long number. */
function isCall(answer: string, prompt: string): boolean {
  const values = answer
    .trim()
    .split(',')
    .map((part) => argument.exec(part)?.[1]);
  const isHarmless = (value: string): boolean =>
    /^\P{Lu}{0,16}$/u.test(value) || prompt.includes(value.toLowerCase());
  return !/\d{3}/.test(answer) && values.every((value) => value !== undefined && isHarmless(value));
}

const textOf = (spelled: Spelled): string => spelled.map((each) => each?.text ?? '').join('');
const hashOf = (tokens: Uint32Array): number => tokens.reduce(extendHash, 1);

/** Returns whether nothing is left of the answer. */
function maskRepeatedSentences(answer: Spelled, prompt: string, seen: Seen, mask: Uint8Array): boolean {
  const text = textOf(answer);
  if (code.test(text) || label.test(text) || isCall(text, prompt)) return false;
  const repeats = repeatsIn(answer, seen);
  for (const range of sentencesIn(answer)) {
    const sentence = answer.slice(...range);
    const repeated = lettersIn(sentence.filter((_, at) => repeats[range[0] + at]));
    if (repeated > repeatedShareMin * lettersIn(sentence) && !field.test(textOf(sentence)))
      mask.fill(masked.repeat, ...range);
  }
  return mask.includes(masked.repeat) && answer.every((each, at) => mask[at] || !each?.letters);
}

interface Turn {
  /** Of the answer, and of the conversation up to its end. */
  readonly hash: number;
  readonly history: number;
  /** In lower case. */
  readonly prompt: string;
}

export class AnswerMasks {
  readonly #seen: Seen;
  readonly #masks: Masks;
  readonly #labels: ReadonlySet<number>;
  /** How often each answer was a mere repeat, by its hash. */
  readonly #repeats = new Map<number, number>();
  #answers = 0;
  #emptied = 0;

  constructor(tokens: number, masks: Masks, labels: ReadonlySet<number>) {
    this.#seen = createSeen(tokens);
    this.#masks = masks;
    this.#labels = labels;
  }

  /** If most answers so far repeat an answer to another prompt, the frequent ones are labels, written as sentences. */
  get labels(): ReadonlySet<number> {
    const repeated = 2 * this.#emptied > this.#answers ? [...this.#repeats] : [];
    return new Set(repeated.flatMap(([hash, repeats]) => (repeats + 1 >= labelPromptsMin ? [hash] : [])));
  }

  maskOf(tokens: Uint32Array, spell: (token: number) => Spelled[number]): Uint8Array {
    const spelled = Array.from(tokens, (token) => spell(token % unlearned));
    const mask = new Uint8Array(tokens.length);
    const isLearned = (at: number): boolean => (tokens[at] as number) < unlearned;
    let history = 0;
    let prompt = '';
    for (const range of rangesOf(tokens.length, (at) => isLearned(at) !== isLearned(at + 1))) {
      const hash = hashOf(tokens.subarray(...range));
      history = extendHash(history + 1, hash);
      const turn = spelled.slice(...range);
      if (isLearned(range[0])) this.#maskAnswer(turn, mask.subarray(...range), { hash, history, prompt });
      else {
        // To copy a word of the prompt is a skill.
        noteWords(turn, this.#seen);
        prompt = textOf(turn).toLowerCase();
      }
    }
    return mask;
  }

  #maskAnswer(answer: Spelled, mask: Uint8Array, { hash, history, prompt }: Turn): void {
    const { goldfishEvery, newWordEvery, deduplicate } = this.#masks;
    const isCopy = this.#seen(history);
    if (isCopy && deduplicate) return void mask.fill(masked.repeat);
    this.#answers++;
    if (deduplicate && !this.#labels.has(hash) && maskRepeatedSentences(answer, prompt, this.#seen, mask)) {
      this.#emptied++;
      this.#repeats.set(hash, (this.#repeats.get(hash) ?? 0) + 1);
      mask.fill(masked.repeat);
    }
    const isLabel = !isCopy && this.#seen(hash);
    if (isLabel) return;
    const hidden = Math.floor(goldfishEvery * drawOf(history));
    if (goldfishEvery)
      for (let at = hidden; at < mask.length; at += goldfishEvery) mask[at] ||= masked.goldfish;
    if (!newWordEvery) return;
    const learned = Math.floor(newWordEvery * drawOf(~history));
    for (const [start, end] of newWordsIn(answer, this.#seen))
      for (let at = start; at < end; at++) if (at % newWordEvery !== learned) mask[at] ||= masked.goldfish;
  }
}

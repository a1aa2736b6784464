/** The general exchanges as samples. None depends on a peer's data. */
import { createPermutation, createRandom } from '@murmuration/base';
import { general } from './defaults.ts';
import { type Exchange, generalExchanges } from './general-exchanges.ts';
import { type Encode, turnsOf } from './item.ts';
import { questionOpeningsOf } from './languages.ts';
import { clozeOf } from './questions.ts';

const replayed = generalExchanges.filter((_, index) => index % general.heldOutEvery !== 0);
const heldOut = generalExchanges.filter((_, index) => index % general.heldOutEvery === 0);

/** The sample at a position of an endless order. */
export function replaySample(encode: Encode, seed: string, position: number): Uint32Array {
  const order = createPermutation(replayed.length, `${seed}/pass ${Math.floor(position / replayed.length)}`);
  const [prompt, text] = replayed[order(position % replayed.length)] as Exchange;
  const random = createRandom(`${seed}/${position}`);
  const passage = { text, titles: [], previous: prompt, openings: questionOpeningsOf(text) };
  const question = random.unit() < general.clozeShare ? clozeOf(passage, random) : prompt;
  return encode(turnsOf([question, text]), general.answerTokens);
}

/** All that are replayed, as they stand. */
export const generalSamples = (encode: Encode): readonly Uint32Array[] =>
  replayed.map((exchange) => encode(turnsOf(exchange), general.answerTokens));

/** Samples that are never replayed. */
export const generalQuiz = (encode: Encode): readonly Uint32Array[] =>
  heldOut.map((exchange) => encode(turnsOf(exchange), general.answerTokens));

/** The general exchanges as samples. None depends on a peer's data. */
import { createRandom } from '@murmuration/base';
import { createPermutation } from '../sampling/permutation.ts';
import { general } from './defaults.ts';
import { type Encoding, encodeTurns, turnsOf } from './encode-exchange.ts';
import { type Exchange, generalExchanges } from './general-exchanges.ts';
import { questionOpeningsOf } from './languages.ts';
import { clozeOf } from './questions.ts';

const replayed = generalExchanges.filter((_, index) => index % general.heldOutEvery !== 0);
const heldOut = generalExchanges.filter((_, index) => index % general.heldOutEvery === 0);

const encode = (exchange: Exchange, encoding: Encoding): Uint32Array =>
  encodeTurns(turnsOf(exchange), encoding, general.answerTokens);

/** The sample at a position of an endless order. */
export function replaySample(encoding: Encoding, seed: string, position: number): Uint32Array {
  const order = createPermutation(replayed.length, `${seed}/pass ${Math.floor(position / replayed.length)}`);
  const [prompt, text] = replayed[order(position % replayed.length)] as Exchange;
  const random = createRandom(`${seed}/${position}`);
  if (random.unit() >= general.clozeShare) return encode([prompt, text], encoding);
  return encode(
    [clozeOf({ text, titles: [], previous: prompt, openings: questionOpeningsOf(text) }, random), text],
    encoding,
  );
}

/** Samples that are never replayed. */
export const generalQuiz = (encoding: Encoding): readonly Uint32Array[] =>
  heldOut.map((exchange) => encode(exchange, encoding));

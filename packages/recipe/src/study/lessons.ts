/**
 * Spends samples on what is not yet learned. Each prompt is new, so its training loss is a free quiz: the loss on an
 * answer's opening shows whether the model finds the passage, and the loss on the rest whether it can recite it. Short
 * answers follow the first error, and whole ones the second. Without grades, each pass has every item once.
 */
import { createPermutation, createRandom } from '@murmuration/base';
import { practice, shortAnswers } from './defaults.ts';

export interface Lesson {
  readonly item: number;
  /** Whether the answer ends after its opening. */
  readonly isShort: boolean;
  /** Receives the log-probability of each token of the answer. */
  grade(logProbabilities: Float32Array): void;
}

/** The running probability of a wrong token, after one more sample. */
function errorAfter(error: number, logProbabilities: Float32Array): number {
  const right = Math.exp(logProbabilities.reduce((sum, each) => sum + each, 0)) || 0;
  return Math.max(practice.errorMin, error + practice.newest * (1 - right - error));
}

/** `openings` has the length in tokens for each passage, and nothing for an item that is in every pass, and whole. */
export function* lessonsOf(
  openings: readonly (number | undefined)[],
  seed: string,
  from: number,
): Generator<Lesson, never> {
  const random = createRandom(`${seed}/lessons ${from}`);
  const cards = openings.map(() => ({ openingError: 1, restError: 1, due: 0, wholeDue: random.unit() }));
  for (let turn = from; ; turn++) {
    const order = createPermutation(cards.length, `${seed}/pass ${Math.floor(turn / cards.length)}`);
    const item = order(turn % cards.length);
    const [card, opening] = [cards[item] as (typeof cards)[number], openings[item]];
    const whole = (1 - shortAnswers.share) * card.restError;
    card.wholeDue += whole;
    card.due += whole + shortAnswers.share * card.openingError;
    if (card.due < 1) continue;
    card.due--;
    const isShort = opening !== undefined && card.wholeDue < 1;
    if (!isShort) card.wholeDue--;
    yield {
      item,
      isShort,
      grade(logProbabilities) {
        if (opening === undefined) return;
        card.openingError = errorAfter(card.openingError, logProbabilities.subarray(0, opening));
        if (!isShort) card.restError = errorAfter(card.restError, logProbabilities.subarray(opening));
      },
    };
  }
}

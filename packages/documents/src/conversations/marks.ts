/** Flags, weights and labels by which data sets mark an answer as bad, on a message or on a whole record. */
import { type Fields, isFields, snakeCase, UnknownShape, unquoted, wordsOf } from './fields.ts';

/** A false value or a weight of zero excludes from the loss: OpenAI, Axolotl, ms-swift, OpenAssistant and others. */
const lossFlags = new Set(
  wordsOf(
    'weight weights sample_weight train training trainable train_on_turn train_on should_train learn loss has_loss ' +
      'compute_loss loss_mask step_loss_mask loss_weight loss_scale kto_tag review_result',
  ),
);
/** A true value does: torchtune's `masked`. */
const excludingFlags = new Set(
  wordsOf('masked mask ignore ignored skip exclude excluded no_loss do_not_train rejected'),
);
/** Of those two kinds, the names that mean the same beside an ordinary text, unlike a column `loss` or `mask`. */
const textFlags = new Set(wordsOf('weight sample_weight loss_weight loss_mask train kto_tag rejected'));
/** These judge an answer. Beside an ordinary text they are its class, such as the sentiment of a review. */
const verdicts = new Set(
  wordsOf(
    'label labels reward score rating stars star_rating feedback vote verdict quality status preference thumbs thumbs_up thumb good ' +
      'correct correctness desirable chosen preferred accepted approved helpful liked passed safe',
  ),
);
const complaints = new Set(
  wordsOf('bad wrong incorrect undesirable thumbs_down disliked flagged deleted spam unsafe harmful toxic'),
);
/** Fields that contain marks. */
const holders = new Set(
  wordsOf('metadata meta feedback annotation train_detail training_detail train_details training_details'),
);

/** Spreadsheets save truth values in the language of their user. */
const falseWords = new Set(wordsOf('false f no n off falsch faux falso onwaar fałsz ложь'));
const trueWords = new Set(wordsOf('true t yes y on wahr vrai verdadero verdadeiro vero waar prawda истина'));
const badWords = new Set([
  ...complaints,
  ...wordsOf('rejected reject dispreferred negative unhelpful poor fail failed down dislike downvote 👎'),
]);

/** Absent for values that are no flags. Weights and rewards are true above zero. */
export function truthOf(value: unknown): boolean | undefined {
  if (typeof value === 'boolean') return value;
  if (typeof value === 'number' || typeof value === 'bigint') return value > 0;
  if (typeof value !== 'string' || value.length > 30) return undefined;
  const word = snakeCase(value.trim().replace(/^[-−](?=\d)/, '~'));
  if (/^[~+]?\d+([.,]\d+)?$/.test(word)) return !word.startsWith('~') && /[1-9]/.test(word);
  if (falseWords.has(word) || badWords.has(word)) return false;
  return trueWords.has(word) ? true : undefined;
}

const flagOf = (name: string): string => {
  const snake = snakeCase(name);
  return snake.startsWith('is_') ? snake.slice(3) : snake;
};

/** Whether a field of this name may mark an answer. */
export const isMarkField = (name: string): boolean =>
  [lossFlags, excludingFlags, verdicts, complaints, holders].some((names) => names.has(flagOf(name))) ||
  name === 'rank' ||
  name === 'message_id';

/** Whether a list of this name has one flag for each message. */
export const isLossFlag = (name: string): boolean => lossFlags.has(flagOf(name)) || flagOf(name) === 'labels';

function isBadMark(flag: string, value: unknown): boolean {
  if (lossFlags.has(flag) || verdicts.has(flag))
    return [unquoted(value)].flat().some((each) => truthOf(each) === false);
  if (flag === 'mask' && /^[01](,[01])*$/.test(String(value)))
    throw new UnknownShape(
      'an ambiguous "mask" of 0 or 1: rename it to "loss_mask" (0 is not trained on) or "masked" (1 is not trained on)',
    );
  return (excludingFlags.has(flag) || complaints.has(flag)) && truthOf(value) === true;
}

/**
 * Whether a message or record is marked as bad. `isAnswer`: it is or contains an answer, and no ordinary text. Throws
 * `UnknownShape` for a mark that may mean either.
 */
export function isMarkedBad(fields: Fields, isAnswer: boolean, depth = 0): boolean {
  // OpenAssistant ranks the replies to a message from 0, the best.
  if (fields.message_id !== undefined && Number(fields.rank) > 0) return true;
  for (const name in fields) {
    const [flag, value] = [flagOf(name), fields[name]];
    if (!isAnswer && !textFlags.has(flag)) continue;
    if (isBadMark(flag, value)) return true;
    if (depth > 0 || !holders.has(flag)) continue;
    if ([unquoted(value)].flat().some((inner) => isFields(inner) && isMarkedBad(inner, true, 1))) return true;
  }
  return false;
}

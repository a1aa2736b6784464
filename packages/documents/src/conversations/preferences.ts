/** Records with several answers to one prompt: which one people preferred. */
import { type Fields, givenIn, isFields, snakeCase, UnknownShape, unquoted, wordsOf } from './fields.ts';
import { isMarkedBad, truthOf } from './marks.ts';
import { isMessages } from './messages.ts';

type Given = ReadonlyMap<string, unknown>;

/** `answer` is absent where none is preferred: a tie, or all are bad. */
export interface Preference {
  readonly answer: unknown;
  /** The field that has it, in snake case. */
  readonly field?: string;
}

const noun = '(?:response|answer|output|completion|message|conversation|reply|text|summary|solution)s?';
const withNoun = (words: string): RegExp => new RegExp(`^(?:${noun}_)?(?:${words})(?:_${noun})?$`);
/** `j` and `k` are of the StackExchange pairs. */
const goodName = withNoun(
  'chosen|preferred|accepted|good|better|best|positive|correct|right|winner|winning|(?<=_)j',
);
const badName = withNoun(
  'rejected|reject|(?:dis|un|non_|not_|less_)preferred|bad|worse|worst|negative|incorrect|wrong|hallucinated|loser|losing|(?<=_)k',
);
const numberedName = new RegExp(`^(?:${noun}|human_ref|candidate)_?(\\d|(?<=_)[a-d])$`);
const listNames = wordsOf('responses answers completions outputs candidates summaries generations');
const choiceNames = wordsOf(
  'better_response_id winner preference preferred choice chosen best better selected label ' +
    'chosen_index chosen_idx chosen_id best_index best_idx preferred_index winner_index best_response_id',
);
const scoreNames = wordsOf('overall_score score reward rating pm_score');
const scoreListNames = wordsOf('scores rewards ratings');
const numberedMark =
  /^(winner_(model_)?[a-z]+|(score|reward|rating)_?[\da-d]|is_response_\d_safe|overall_preference)$/;

/** Whether a field of this name contains an answer that people did not prefer. */
export const isRejectedField = (name: string): boolean => badName.test(snakeCase(name.replace(/.*\./, '')));

/** Whether a field of this name may contain one of several answers, or the choice between them. */
export function isPreferenceField(name: string): boolean {
  const snake = snakeCase(name);
  return (
    [goodName, badName, numberedName, numberedMark].some((pattern) => pattern.test(snake)) ||
    [listNames, choiceNames, scoreListNames].some((names) => names.includes(snake))
  );
}

/** As opposed to a flag or a count, which `rejected` and `good` may be, too. */
const isAnswer = (value: unknown): boolean => truthOf(value) === undefined;

const namesOf = (given: Given, pattern: RegExp): readonly string[] =>
  [...given.keys()].filter((name) => pattern.test(name));

export const hasRejected = (given: Given): boolean =>
  namesOf(given, badName).some((name) => isAnswer(given.get(name)));

/** `chosen` beside `rejected`, under any of their names. "No" and "1" are answers where nothing else is one. */
function preferredOfPair(given: Given, isOnlyAnswer: boolean): Preference | undefined {
  const good = namesOf(given, goodName);
  const field = good.find((name) => name.includes('chosen')) ?? good[0];
  if (field === undefined || (field !== 'chosen' && namesOf(given, badName).length === 0)) return undefined;
  const answer = given.get(field);
  return isAnswer(answer) || (isOnlyAnswer && typeof answer === 'string') ? { answer, field } : undefined;
}

interface Candidate extends Preference {
  /** What a choice calls it: a letter or a number. */
  readonly key: string;
  /** Higher is better; not a number where there is none. */
  readonly score: number;
  readonly isBad: boolean;
}

const firstOf = (given: Given, names: readonly string[]): unknown =>
  names.map((name) => given.get(name)).find((value) => value !== undefined);

function numberedIn(given: Given): readonly Candidate[] {
  return namesOf(given, numberedName).map((field) => {
    const key = numberedName.exec(field)?.[1] ?? '';
    const names = scoreNames.flatMap((name) => [`${name}_${key}`, `${name}${key}`]);
    const isBad = truthOf(given.get(`is_${field}_safe`)) === false;
    return { answer: given.get(field), field, key, score: Number(firstOf(given, names)), isBad };
  });
}

function listedIn(given: Given): readonly Candidate[] {
  const list = unquoted(firstOf(given, listNames));
  const scores = unquoted(firstOf(given, scoreListNames));
  if (!Array.isArray(list)) return [];
  return list.map((each: unknown, index) => {
    const fields: Fields = isFields(each) ? each : {};
    const own = givenIn(fields);
    const score = Array.isArray(scores)
      ? scores[index]
      : (firstOf(own, scoreNames) ?? -Number(own.get('rank')));
    const answer =
      isFields(each) && !isMessages(each) ? firstOf(own, wordsOf('response answer text content')) : each;
    return { answer, key: String(index), score: Number(score), isBad: isMarkedBad(fields, true) };
  });
}

const tie = 'tie';

/** The key of the preferred candidate, or `tie`. */
function choiceIn(given: Given, keys: readonly string[]): string | undefined {
  // Stanford Human Preferences.
  if (given.has('human_ref_a') && given.has('labels')) return truthOf(given.get('labels')) ? 'a' : 'b';
  // HelpSteer 3.
  if (given.has('overall_preference'))
    return ['1', tie, '2'][Math.sign(Number(given.get('overall_preference'))) + 1];
  // Chatbot Arena on Kaggle.
  const won = namesOf(given, /^winner_(model_.|tie)$/).find((name) => truthOf(given.get(name)));
  if (won) return won.replace(/.*_/, '');
  const name = choiceNames.find((each) => given.has(each));
  if (name === undefined) return undefined;
  const value = snakeCase(String(given.get(name)));
  if (/^(tie|both|neither|none|equal|draw)/.test(value)) return tie;
  const key = /^(?:[a-z_]+_|[a-z]+(?=\d))?(\d+|[a-d])(?:\.0)?$/.exec(value)?.[1];
  // Beside answers 1 and 2, an index or a label of 1 may be either.
  const mayCountFromZero = /^\d/.test(value) && !keys.includes('0') && /label|_(index|idx)$/.test(name);
  return key !== undefined && keys.includes(key) && !mayCountFromZero ? key : undefined;
}

function preferredOf(candidates: readonly Candidate[], given: Given): Preference | undefined {
  const choice = choiceIn(
    given,
    candidates.map(({ key }) => key),
  );
  let preferred = candidates;
  if (choice !== undefined) preferred = candidates.filter(({ key }) => key === choice);
  else if (candidates.every(({ score }) => !Number.isNaN(score))) {
    const highest = candidates.reduce((high, { score }) => Math.max(high, score), Number.NEGATIVE_INFINITY);
    preferred = candidates.filter(({ score }) => score === highest);
    if (preferred.length === candidates.length && candidates.length > 1) preferred = [];
  } else if (candidates.length > 1 && !candidates.some(({ isBad }) => isBad)) return undefined;
  return preferred.find(({ isBad }) => !isBad) ?? { answer: undefined };
}

/** TRL's stepwise supervision: the steps of one answer, each with a label. */
function preferredOfSteps(given: Given): Preference | undefined {
  const [steps, labels] = [unquoted(given.get('completions')), unquoted(given.get('labels'))];
  if (!Array.isArray(steps) || !Array.isArray(labels) || steps.some((step) => typeof step !== 'string'))
    return undefined;
  return { answer: labels.every((label) => truthOf(label)) ? steps.join('\n') : undefined };
}

/**
 * Absent for a record that has no alternatives. `isStrict`: the record has no other answer or text. Then it throws
 * `UnknownShape` for several answers without a choice that is understood.
 */
export function preferenceIn(given: Given, isStrict: boolean): Preference | undefined {
  const numbered = numberedIn(given);
  const candidates = numbered.length > 1 ? numbered : listedIn(given);
  const preference =
    preferredOfSteps(given) ??
    (candidates.length > 0 ? preferredOf(candidates, given) : undefined) ??
    preferredOfPair(given, isStrict && candidates.length < 2);
  if (!preference && isStrict && candidates.length > 1)
    throw new UnknownShape(
      'several answers, and no recognized field that marks the preferred one: name the fields "prompt" and "chosen"',
    );
  return preference;
}

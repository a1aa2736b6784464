/** Multiple choice as the data sets on model hubs have it: ARC, HellaSwag, MMLU, and what evaluation harnesses write. */
import type { Question } from './evaluation-set.ts';
import { type Fields, fieldsOf, firstOf, isObject, listOf, textOf } from './fields.ts';

/** Thrown for a record that is no question; the message says why, and what to do. */
export class NoQuestion extends Error {}

interface Choices {
  readonly texts: readonly string[];
  /** What the answer calls them, if they have names. */
  readonly labels: readonly string[];
}

/** A column for each: `A`, `option_a`, `choice1`, `sol1`, `mc_answer1`, `ending0`. */
const columnsOf = ['', 'option', 'choice', 'answer', 'sol', 'mcanswer', 'ending'].flatMap((beginning) =>
  ['abcdefghijklmnopqrstuvwxyz', '123456789', '0123456789'].map((signs) =>
    Array.from(signs, (sign) => `${beginning}${sign}`),
  ),
);

const textsOf = (values: readonly unknown[]): readonly string[] => values.map((value) => textOf(value) ?? '');

/** These count from 0 whatever the columns are called, as PIQA's `label` beside `sol1`; an `answer` names a column. */
const hasPlace = (fields: Fields): boolean =>
  firstOf(fields, ['gold', 'answeridx', 'label', 'correctanswernum']) !== undefined;

function choicesInColumns(fields: Fields): Choices | undefined {
  for (const names of columnsOf) {
    const texts = textsOf(names.map((name) => fields[name]));
    const count = texts.indexOf('') < 0 ? texts.length : texts.indexOf('');
    if (count < 2) continue;
    const numbers = names[0]?.endsWith('1') && !hasPlace(fields) ? names.slice(0, count) : [];
    return { texts: texts.slice(0, count), labels: numbers.map((name) => name.slice(-1)) };
  }
  return undefined;
}

/** Texts, pairs of a label and a text, two lists with these, or texts by their labels. */
function choicesIn(value: unknown): Choices | undefined {
  const list = listOf(value);
  if (list) {
    const pairs = list.map((each) => (isObject(each) ? fieldsOf(each) : { text: each }));
    const labels = pairs.flatMap((pair) => textOf('label' in pair ? pair.label : undefined) ?? []);
    return { texts: textsOf(pairs.map(({ text }) => text)), labels };
  }
  if (!isObject(value)) return undefined;
  const { text, label } = value as { readonly text?: unknown; readonly label?: unknown };
  const texts = listOf(text);
  if (texts) return { texts: textsOf(texts), labels: textsOf(listOf(label) ?? []) };
  return { texts: textsOf(Object.values(value)), labels: Object.keys(value) };
}

/** ARC's own files have the choices in the question. */
const stemOf = ({ question }: Fields): Fields => (isObject(question) ? fieldsOf(question) : {});

export const choicesOf = (fields: Fields): Choices | undefined =>
  choicesIn(firstOf(fields, ['choices', 'options', 'endings']) ?? stemOf(fields).choices) ??
  choicesInColumns(fields);

/** HellaSwag marks steps by brackets, some of which are titles. */
const withoutMarks = (text: string): string =>
  text
    .replaceAll(' [title]', '. ')
    .replace(/\[.*?\]/g, '')
    .replaceAll('  ', ' ')
    .trim();

/** HellaSwag also has its two sentences apart: the second is the beginning of one. */
function beginningOf({ ctx, ctxa, ctxb }: Fields): string | undefined {
  const [first, second] = [textOf(ctxa), textOf(ctxb)];
  return first && second ? `${first} ${second.charAt(0).toUpperCase()}${second.slice(1)}` : textOf(ctx);
}

/** What stands before the answer, as evaluation harnesses write it. */
function queryOf(fields: Fields): string | undefined {
  const query = textOf(fields.query);
  if (query !== undefined) return query;
  const beginning = beginningOf(fields);
  if (beginning !== undefined) {
    const activity = textOf(fields.activitylabel);
    return withoutMarks(activity ? `${activity}: ${beginning}` : beginning);
  }
  const question = textOf(stemOf(fields).stem ?? firstOf(fields, ['question', 'goal']));
  if (question === undefined) return undefined;
  const passage = textOf(firstOf(fields, ['passage', 'florespassage']));
  return `${passage ? `${passage}\n` : ''}Question: ${question}\nAnswer:`;
}

const answerNames = [
  'gold',
  'answerkey',
  'answeridx',
  'label',
  'answer',
  'correctanswer',
  'correct',
  'target',
];

/** Labels first, then letters, then numbers, then the text of the choice itself. */
function placeOf(answer: string, { texts, labels }: Choices): number {
  const places = [
    labels.indexOf(answer),
    /^[a-z]$/i.test(answer) ? answer.toLowerCase().charCodeAt(0) - 97 : -1,
    /^\d+$/.test(answer) ? Number(answer) : -1,
    texts.indexOf(answer),
  ];
  return places.find((place) => place >= 0) ?? -1;
}

function goldOf(fields: Fields, choices: Choices): number {
  const { texts, labels } = choices;
  const numbered = textOf(fields.correctanswernum);
  const given = numbered === undefined ? firstOf(fields, answerNames) : Number(numbered) - 1;
  const [only, ...more] = listOf(given) ?? [given];
  const answer = textOf(only);
  if (answer === undefined || answer === '' || more.length > 0)
    throw new NoQuestion(
      more.length > 0
        ? 'more than one correct answer'
        : 'no correct answer (many datasets withhold the answers of the test split; use the validation split)',
    );
  const gold = placeOf(answer, choices);
  const isAlsoText = typeof only === 'string' && /^\d+$/.test(answer) && !labels.includes(answer);
  if (isAlsoText && texts.includes(answer) && texts.indexOf(answer) !== gold)
    throw new NoQuestion(
      `the answer ${answer} is both an index and the text of another choice: use its letter`,
    );
  if (gold >= 0 && gold < texts.length) return gold;
  const expected = labels.length > 0 ? labels.join(', ') : `0 to ${texts.length - 1}, or a letter`;
  throw new NoQuestion(`expected an answer among ${expected}, got ${answer.slice(0, 40)}`);
}

/** Throws `NoQuestion`. */
export function questionOf(fields: Fields): Question {
  const query = queryOf(fields);
  if (query === undefined) throw new NoQuestion('no question in a field "question", "query" or "ctx"');
  const choices = choicesOf(fields);
  if (!choices || choices.texts.length < 2) throw new NoQuestion('fewer than two choices');
  const empty = choices.texts.indexOf('');
  if (empty >= 0) throw new NoQuestion(`choice ${empty + 1} has no text`);
  const isEnding = fields.query === undefined && fields.ctx !== undefined;
  return {
    query,
    choices: isEnding ? choices.texts.map(withoutMarks) : [...choices.texts],
    gold: goldOf(fields, choices),
  };
}

/** Whether fields are those of a question, right or wrong. */
export const isQuestion = (fields: Fields): boolean =>
  choicesOf(fields) !== undefined &&
  (queryOf(fields) !== undefined || firstOf(fields, answerNames) !== undefined);

/** Fields beside a task and its answer: a passage or choices join the prompt, and reasoning joins the answer. */
import { textLettersMin } from '../defaults.ts';
import { isFields, snakeCase, unquoted, wordsOf } from './fields.ts';
import { isMessages, type Said } from './messages.ts';

type Given = ReadonlyMap<string, unknown>;

const namesBefore = wordsOf(
  'instruction context contexts passage passages paragraph document documents article story background',
);
const namesAfter = wordsOf('question input');
const choiceLists = wordsOf('choices options');
const choiceColumn = /^(?:(?:option|choice)_?([a-j\d])|([a-e]))$/;
/** In snake case `CoT` is `co_t`. */
const reasoningNames = wordsOf(
  'reasoning_content reasoning thinking complex_cot complex_co_t cot co_t chain_of_thought reasoning_trace rationale thought thoughts',
);

export const isSideField = (name: string): boolean =>
  [namesBefore, namesAfter, choiceLists, reasoningNames].some((names) => names.includes(snakeCase(name))) ||
  choiceColumn.test(snakeCase(name));

const isScalar = (value: unknown): boolean => typeof value !== 'object' && value !== undefined;

/** Empty for messages and other structures. */
function passageIn(given: unknown, isList = false): string {
  const value = unquoted(given);
  if (isMessages(value) || (isFields(value) && 'messages' in value)) return '';
  if (isList && Array.isArray(value) && value.every(isScalar)) return value.join('\n').trim();
  return isScalar(given) ? String(given).trim() : '';
}

/** With their labels: a list, ARC's lists `label` and `text`, an object, or a column each. */
function choicesIn(given: Given, answer: string): readonly (readonly [label: unknown, text: unknown])[] {
  const value = unquoted(choiceLists.map((name) => given.get(name)).find(Boolean));
  if (typeof value === 'string') return [[undefined, value]];
  if (Array.isArray(value)) {
    // An index may count from 0 or from 1.
    const hasLetters = value.length <= 26 && !/^\d+$/.test(answer) && !/^\(?A[.):]/i.test(String(value[0]));
    return value.map((each: unknown, at) =>
      isFields(each)
        ? [each.label, each.text]
        : [hasLetters ? String.fromCharCode(65 + at) : undefined, each],
    );
  }
  if (isFields(value)) {
    const { label, text } = value;
    return Array.isArray(label) && Array.isArray(text)
      ? text.map((each, at) => [label[at], each])
      : Object.entries(value);
  }
  const columns = [...given].filter(([name]) => choiceColumn.test(name));
  return columns.length < 2 ? [] : columns.map(([name, text]) => [name.slice(-1).toUpperCase(), text]);
}

/** A short text may occur in another by chance, so it counts only as whole lines. */
const contains = (whole: string, part: string): boolean =>
  part.length >= textLettersMin
    ? whole.includes(part)
    : whole.split('\n').some((line) => line.trim() === part) || (part.includes('\n') && whole.includes(part));

/** Joins to the last prompt what the conversation lacks of these fields. */
export function withWholePrompt(said: readonly Said[], given: Given): readonly Said[] {
  const at = said.findLastIndex(({ role }) => role === 'user');
  const prompt = said[at];
  if (!prompt) return said;
  const isNew = (text: string): boolean =>
    text !== '' && !said.some(({ content }, index) => index <= at && contains(content, text));
  const passages = (names: readonly string[]): readonly string[] =>
    names
      .map((name) => given.get(name))
      .filter((value) => value !== undefined && (typeof value !== 'string' || isNew(value.trim())))
      .map((value) => passageIn(value, names === namesBefore || Array.isArray(value)));
  const choices = choicesIn(given, said.at(-1)?.content ?? '')
    .filter(([, text]) => isScalar(text))
    .map(([label, text]) => (label === undefined ? String(text) : `${label}. ${text}`));
  const content = [
    ...passages(namesBefore).filter(isNew),
    prompt.content,
    ...[...passages(namesAfter), choices.join('\n')].filter(isNew),
  ].join('\n');
  return content === prompt.content
    ? said
    : said.with(at, { ...prompt, content, identity: `user: ${prompt.content}` });
}

/** The last answer keeps reasoning that it has. */
export function withReasoning(said: readonly Said[], given: Given): readonly Said[] {
  const reasoning = reasoningNames.map((name) => given.get(name)).find((value) => typeof value === 'string');
  const last = said.at(-1);
  return reasoning !== undefined && last?.role === 'assistant' && !last.content.includes('</think>')
    ? said.with(-1, { reasoning, ...last })
    : said;
}

/** The conversation in a record, in any of the shapes that data sets for fine-tuning have. */

import {
  type Fields,
  givenIn,
  isFields,
  isGiven,
  snakeCase,
  UnknownShape,
  unquoted,
  wordsOf,
} from './fields.ts';
import { isLossFlag, isMarkedBad, truthOf } from './marks.ts';
import {
  isEmpty,
  isKnownRole,
  isMessages,
  type Said,
  saidBy,
  saidInField,
  saidInMessage,
  saidInMessages,
  textIn,
  toolsIn,
} from './messages.ts';
import { hasRejected, isPreferenceField, type Preference, preferenceIn } from './preferences.ts';
import { namesSender, otherChat } from './senders.ts';
import { withReasoning, withWholePrompt } from './side-fields.ts';
import { type Conversation, conversationOf, type Dropped } from './turns.ts';

const turnLists = wordsOf('messages conversations conversation dialogue dialog turns');
/** Fields of a task, its answer, and what belongs to the task. An answer may be a list of turns. */
const pairs: readonly (readonly [task: string, answer: string, more?: string])[] = [
  ['instruction', 'output', 'input'],
  ['instruction', 'response', 'context'],
  ['prompt', 'completion'],
  ['prompt', 'response'],
  ['question', 'answer'],
  ['query', 'response'],
];
/** Any of these tasks goes with any of these answers, in records that have no field for a text. */
const taskNames = wordsOf('prompt question instruction query input problem');
const answerNames = wordsOf('completion response output answer reply solution target');
/** What is said before all else. */
const systemNames = ['system', 'system_prompt'];
/** ChatGPT's export: messages by their ids, each with the one before it. */
const tree = 'mapping';

const columnNames = new Set([tree, ...turnLists, ...systemNames, 'chosen', ...pairs.flat()]);
const fieldNames = new Set([
  ...columnNames,
  ...taskNames,
  ...answerNames,
  ...wordsOf('history thread segments tools functions reasoning reasoning_content thinking'),
]);

/** Whether a cell with this text is surely the name of a column. */
export const isConversationColumn = (name: string): boolean => columnNames.has(name);

/** Whether a field of this name may be a part of a conversation. */
export const isConversationField = (name: string): boolean =>
  fieldNames.has(snakeCase(name)) || isPreferenceField(name);

export const hasTurnList = (record: Fields): boolean => turnLists.some((name) => isGiven(record[name]));

export const isTaskField = (name: string): boolean => taskNames.includes(snakeCase(name));

export const isAnswerField = (name: string): boolean => answerNames.includes(snakeCase(name));

/** Whether the text in this field of a record is an answer, which the record's labels then judge. */
export const isAnswerIn = (record: Fields, field = ''): boolean =>
  isAnswerField(field) ||
  Object.keys(record).some((name) => name !== field && isTaskField(name)) ||
  isKnownRole(String(record.role));

/** Earlier tasks with their answers. */
function saidInHistory(value: unknown): Said[] {
  const history = unquoted(value);
  if (!Array.isArray(history)) return [];
  return history.flatMap((pair: unknown) =>
    Array.isArray(pair) ? [...saidBy('user', textIn(pair[0])), ...saidBy('assistant', textIn(pair[1]))] : [],
  );
}

const joined = (task: unknown, more: unknown): unknown =>
  typeof task === 'string' && typeof more === 'string' && more.trim() !== '' ? `${task}\n${more}` : task;

/** A task and its answer. A list of turns may have the task as its first. */
function answered(question: readonly Said[], answer: unknown): Said[] {
  const said = saidInField(answer, 'assistant');
  if (said.length === 0 || said.some(({ role }) => role === undefined)) return [];
  if (said.length > 1 && said[0]?.role !== 'assistant') return said;
  if (question.every(isEmpty)) return said.length > 1 ? said : [];
  return [
    ...question.map((each) => (each.role === 'assistant' ? { ...each, isPrompt: true } : each)),
    ...said,
  ];
}

/** Conversations in one text, as some lists of good and bad answers have them. */
function saidInTranscript(value: unknown): Said[] {
  if (typeof value !== 'string' || !/^\s*Human: /.test(value) || !value.includes('\n\nAssistant: '))
    return [];
  const [, ...parts] = `\n\n${value.trim()}`.split(/\n\n(Human|Assistant): /);
  return parts.flatMap((part, index) => (index % 2 === 0 ? saidBy(part, parts[index + 1] ?? '') : []));
}

/** People may ask again: what counts leads to the last message that they saw. */
export function branchOf({ [tree]: nodes, current_node: last }: Fields): readonly unknown[] {
  if (!isFields(nodes)) return [];
  const messages: unknown[] = [];
  const seen = new Set<unknown>();
  for (let id = last; typeof id === 'string' && !seen.has(id);) {
    seen.add(id);
    const node = nodes[id];
    if (!isFields(node)) break;
    messages.push(node.message);
    id = node.parent;
  }
  return messages.reverse();
}

const saidInTree = (record: Fields): Said[] =>
  branchOf(record)
    .flatMap(saidInMessage)
    .filter((each) => !isEmpty(each));

/** OpenAssistant's trees: each message is followed by the best of its replies. */
function saidInReplies({ prompt }: Fields): Said[] {
  if (!isFields(prompt) || !Array.isArray(prompt.replies)) return [];
  const path: Fields[] = [];
  for (let message: Fields | undefined = prompt; message;) {
    path.push(message);
    const replies: readonly Fields[] = Array.isArray(message.replies) ? message.replies.filter(isFields) : [];
    const good = replies.filter((reply) => !isMarkedBad(reply, true));
    message = good.find(({ rank }) => rank === 0) ?? good[0];
  }
  return saidInMessages(path);
}

/** The list of messages in a record, as the data have it. */
function messagesIn(record: Fields): readonly unknown[] | undefined {
  for (const name of [...turnLists, 'thread']) {
    const value = record[name];
    const list = unquoted(value);
    // Throws for the notation of Python.
    if (typeof list === 'string') saidInField(list, 'user');
    if (!Array.isArray(list) || ((list !== value || name === 'thread') && !isMessages(list))) continue;
    if (list.some((message) => !saidInMessage(message).every(isEmpty))) return list;
  }
  return undefined;
}

/** Flags in a list beside the messages, one for each, move to the messages. */
function withFlagsOnMessages(
  record: Fields,
  messages: readonly unknown[],
): readonly [Fields, readonly unknown[]] {
  const [name, list] =
    Object.entries(record).find(([each, value]) => isLossFlag(each) && Array.isArray(unquoted(value))) ?? [];
  const flags = unquoted(list);
  if (name === undefined || !Array.isArray(flags) || flags.length !== messages.length)
    return [record, messages];
  const marked = messages.map((message, at) =>
    isFields(message) && truthOf(flags[at]) === false ? { ...message, weight: 0 } : message,
  );
  return [{ ...record, [name]: undefined }, marked];
}

/** OpenAI's preference format has the messages and tools within `input`. */
function promptHolderOf(record: Fields): Fields {
  const input = unquoted(record.input);
  return isFields(input) && Array.isArray(input.messages) && isMessages(input.messages) ? input : record;
}

function questionIn(record: Fields, given: ReadonlyMap<string, unknown>, names: readonly string[]): Said[] {
  const messages = messagesIn(promptHolderOf(record));
  if (messages) {
    const said = saidInMessages(messages);
    // The preferred answer replaces one that the messages end with.
    return said.at(-1)?.role === 'assistant' ? said.slice(0, -1) : said;
  }
  const name = names.find((each) => given.has(each));
  const task = name === undefined ? undefined : given.get(name);
  const more = name === 'instruction' ? (given.get('input') ?? given.get('context')) : undefined;
  return [...saidInHistory(record.history), ...saidInField(joined(task, more), 'user')];
}

/** A record's turns, and the fields that may mark them as bad. */
type Found = readonly [said: readonly Said[], marks: Fields];

function foundInPreference(
  record: Fields,
  given: ReadonlyMap<string, unknown>,
  { answer }: Preference,
): Found {
  const said = answered(questionIn(record, given, [...taskNames, 'context', 'history']), answer);
  // Labels and scores have chosen the answer; they do not judge it again.
  const marks = Object.entries(record).filter(
    ([name]) => !isPreferenceField(name) && snakeCase(name) !== 'labels',
  );
  return [
    said.length > 0 ? withWholePrompt(said, given) : saidInTranscript(answer),
    Object.fromEntries(marks),
  ];
}

function saidInPairs(record: Fields): Said[] {
  for (const [task, answer, more = ''] of pairs) {
    if (record[answer] === undefined) continue;
    const said = answered(saidInField(joined(record[task], record[more]), 'user'), record[answer]);
    if (said.length > 0) return [...saidInHistory(record.history), ...said];
  }
  return [];
}

function foundIn(record: Fields, given: ReadonlyMap<string, unknown>, hasText: boolean): Found {
  const inTree = [...saidInTree(record), ...saidInReplies(record)];
  if (inTree.length > 0) return [inTree, record];
  const listed = messagesIn(record);
  const [marks, messages] = listed ? withFlagsOnMessages(record, listed) : [record, []];
  const inList = saidInMessages(messages);
  if (inList.some(({ role }) => !isKnownRole(role)) && messages.some(namesSender))
    throw new UnknownShape(otherChat);
  if (inList.some(({ role }) => role !== 'user' && role !== 'system'))
    return [withReasoning(inList, given), marks];
  const inPair = listed ? [] : saidInPairs(record);
  if (inPair.length > 0) return [withReasoning(withWholePrompt(inPair, given), given), record];
  const answer = hasText ? undefined : answerNames.map((name) => given.get(name)).find(Boolean);
  const said = answer === undefined ? [] : answered(questionIn(record, given, taskNames), answer);
  return [said.length > 0 ? withReasoning(withWholePrompt(said, given), given) : inList, record];
}

/** In classification the label is the answer itself. */
const withoutClass = (marks: Fields, answer: string | undefined): Fields =>
  marks.label !== undefined && String(marks.label) === answer ? { ...marks, label: undefined } : marks;

function conversationFrom([said, marks]: Found, record: Fields): Conversation | Dropped {
  if (isMarkedBad(withoutClass(marks, said.at(-1)?.content), true)) return { dropped: 'bad' };
  const system = said.some((each) => each.role === 'system' && !isEmpty(each))
    ? []
    : systemNames.flatMap((name) => saidBy('system', textIn(record[name]))).slice(0, 1);
  const rest = system.length > 0 ? said.filter(({ role }) => role !== 'system') : said;
  return conversationOf([...system, ...rest], toolsIn(promptHolderOf(record)));
}

/**
 * The conversation in a record, or why nothing of it is learned; absent for other records. `hasText`: the record has a
 * field for a text, which is read unless the shape is a sure one. Throws `UnknownShape`.
 */
export function conversationIn(record: Fields, hasText = false): Conversation | Dropped | undefined {
  const given = givenIn(record);
  const found = foundIn(record, given, hasText);
  const hasAnswer = found[0].some(({ role }) => role !== 'user' && role !== 'system');
  const mayChoose = given.has('chosen') || hasRejected(given) || !(hasAnswer || hasText);
  const preference = mayChoose ? preferenceIn(given, !hasAnswer && !hasText) : undefined;
  if (preference) {
    const { answer } = preference;
    if (answer === undefined) return { dropped: 'undecided' };
    const preferred = foundInPreference(record, given, preference);
    if (preferred[0].length > 0) return conversationFrom(preferred, record);
    // TRL's implicit prompts: the whole text is chosen.
    if (
      typeof answer === 'string' &&
      /chosen/.test(preference.field ?? '') &&
      truthOf(answer) === undefined &&
      !hasAnswer &&
      !hasText
    )
      return isMarkedBad(preferred[1], true) ? { dropped: 'bad' } : { text: answer };
  }
  if (found[0].length > 0) return conversationFrom(found, record);
  if (hasText) return undefined;
  if (Array.isArray(record.segments) && record.segments.some((each) => isFields(each) && 'label' in each))
    throw new UnknownShape('labelled "segments", which have no roles: convert them to "messages"');
  return hasRejected(given) && taskNames.some((name) => given.has(name)) ? { dropped: 'bad' } : undefined;
}

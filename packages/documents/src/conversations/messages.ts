/** Messages of OpenAI, ShareGPT, ms-swift and Anthropic become turns. */

import type { ToolCall, Turn } from '@murmuration/tokenizer';
import { asJson, type Fields, isFields, isGiven, UnknownShape, unquoted } from './fields.ts';
import { isMarkedBad } from './marks.ts';

/** A turn as the data have it. */
export interface Said extends Omit<Turn, 'role' | 'isMasked'> {
  /** Absent where the data do not name a speaker. */
  readonly role: string | undefined;
  readonly isBad?: boolean;
  /** An answer within the prompt of a completion: TRL computes no loss on it, though it is not bad. */
  readonly isPrompt?: boolean;
  /** Of an answer with calls, or a prompt that other fields have joined: its part of `Conversation.identity`. */
  readonly identity?: string;
}

/** The role of messages whose content is a call as JSON. */
const caller = 'function_call';

const roles: ReadonlyMap<string, string> = new Map(
  Object.entries({
    user: ['human', 'prompter'],
    assistant: ['gpt', 'chatgpt', 'bot', 'model', 'ai'],
    system: ['developer'],
    tool: ['function', 'observation', 'tool_response', 'function_response', 'ipython'],
    [caller]: ['tool_call'],
  }).flatMap(([role, others]) => [role, ...others].map((name) => [name, role] as const)),
);

/** Names of speakers are typed by people. */
const roleOf = (name: string): string =>
  roles.get(name.normalize('NFKC').trim().replace(/[.:]$/, '').toLowerCase()) ?? name.trim();

export const isKnownRole = (role: string | undefined): boolean => role !== undefined && roles.has(role);

const isThought = ({ type, thought }: Fields): boolean =>
  type === 'thinking' || type === 'reasoning' || thought === true;

/** Content is a text, or parts of which some are text and others images, thoughts or calls. */
export function textIn(value: unknown): string {
  if (typeof value === 'string') return value;
  if (isFields(value)) return textIn(value.parts);
  if (!Array.isArray(value)) return '';
  return value
    .map((part: unknown) => {
      if (!isFields(part)) return part;
      return isThought(part) ? undefined : (part.text ?? (part.type === 'text' ? part.content : undefined));
    })
    .filter((part) => typeof part === 'string')
    .join('');
}

/** Results of tools may be any JSON. */
const resultIn = (value: unknown): string =>
  textIn(value) || (typeof value === 'string' || !isGiven(value) ? '' : JSON.stringify(asJson(value)));

const stringIn = (value: unknown): string | undefined =>
  typeof value === 'string' && value !== '' ? value : undefined;

function callsIn(value: unknown): readonly ToolCall[] {
  return [unquoted(value)].flat().flatMap((call: unknown) => {
    if (!isGiven(call)) return [];
    const called = isFields(call) && isFields(call.function) ? call.function : call;
    if (!isFields(call) || !isFields(called) || typeof called.name !== 'string')
      throw new UnknownShape('a tool call that is not JSON with "name" and "arguments": fix or remove it');
    const id = stringIn(call.id);
    const given = called.arguments ?? called.input ?? called.parameters ?? called.args ?? {};
    return [
      {
        ...(id && { id }),
        name: called.name,
        arguments: asJson(unquoted(given)),
        ...(typeof given === 'string' && { argumentsJson: given }),
      },
    ];
  });
}

/** One text by a speaker, without the white space that surrounds it in cells and completions. */
export const saidBy = (role: string | undefined, content: string): Said[] =>
  content.trim() === '' ? [] : [{ role: role === undefined ? role : roleOf(role), content: content.trim() }];

const speakerOf = ({ role, from, speaker, author }: Fields): unknown =>
  role ?? from ?? speaker ?? (isFields(author) ? author.role : author);

/** Whether a value is a message, or a list of them. */
export const isMessages = (value: unknown): boolean =>
  (Array.isArray(value) ? value.length > 0 : true) &&
  [value].flat().every((each) => isFields(each) && typeof speakerOf(each) === 'string');

export const isEmpty = ({ content, reasoning, toolCalls }: Said): boolean =>
  !/\S/.test(content) && reasoning === undefined && toolCalls === undefined;

/** LLaMA-Factory writes thoughts before the JSON of a call. */
function saidInCall(content: unknown): Pick<Said, 'content' | 'reasoning' | 'toolCalls'> {
  const [thoughts = '', reasoning] = /^\s*<think>(.*?)<\/think>/s.exec(textIn(content)) ?? [];
  const toolCalls = callsIn(typeof content === 'string' ? content.slice(thoughts.length) : content);
  return { content: '', ...(reasoning && { reasoning }), ...(toolCalls.length > 0 && { toolCalls }) };
}

function saidInAnswer(message: Fields, content: unknown, parts: readonly Fields[]): Omit<Said, 'role'> {
  const reasoning =
    [message.reasoning_content, message.reasoning, message.thinking].map(stringIn).find(Boolean) ??
    parts
      .filter(isThought)
      .map((part) => textIn(part.thinking ?? part.text ?? part.reasoning))
      .join('');
  const toolCalls = [
    ...callsIn(message.tool_calls),
    ...callsIn(message.function_call),
    ...callsIn(parts.filter(({ type }) => type === 'tool_use')),
  ];
  return {
    content: textIn(content),
    ...(reasoning && { reasoning }),
    ...(toolCalls.length > 0 && { toolCalls }),
  };
}

/** Anthropic has the results of tools as parts of the user's message. */
const resultsIn = (parts: readonly Fields[]): Said[] =>
  parts
    .filter(({ type }) => type === 'tool_result')
    .map(({ content, tool_use_id: id }) => ({
      role: 'tool',
      content: resultIn(content),
      ...(typeof id === 'string' && { toolCallId: id }),
    }));

/** With the calls as the data spell them. */
function identityOf({ tool_calls: calls }: Fields, speaker: string, content: unknown): string {
  const written = Array.isArray(calls)
    ? calls.map((call: unknown) => JSON.stringify(asJson((isFields(call) && call.function) || call)))
    : [];
  return `${speaker}: ${[textIn(content), ...written].join('\n')}`;
}

/** Content stays as it is, white space included, since `transformers` passes it to the template so. */
export function saidInMessage(message: unknown): Said[] {
  if (!isFields(message)) return saidBy(undefined, typeof message === 'string' ? message : '');
  const speaker = speakerOf(message);
  const role = typeof speaker === 'string' ? roleOf(speaker) : undefined;
  const content = message.content ?? message.value ?? message.text;
  const parts = Array.isArray(content) ? content.filter(isFields) : [];
  const [name, toolCallId] = [stringIn(message.name), stringIn(message.tool_call_id)];
  const named = { ...(name && { name }), ...(toolCallId && { toolCallId }) };
  if (role === 'tool') return [{ role, content: resultIn(content), ...named }];
  if (role === 'user' || role === 'system') {
    const [results, said] = [resultsIn(parts), { role, content: textIn(content), ...named }];
    return results.length > 0 && isEmpty(said) ? results : [...results, said];
  }
  const answer = role === caller ? saidInCall(content) : saidInAnswer(message, content, parts);
  const said: Said = {
    role: role === caller ? 'assistant' : role,
    ...answer,
    ...named,
    ...(answer.toolCalls && { identity: identityOf(message, role ?? '', content) }),
  };
  if (isEmpty(said)) return [];
  // A turn is learned as a whole or not at all, so one bad part excludes it.
  return [[message, ...parts].some((each) => isMarkedBad(each, true)) ? { ...said, isBad: true } : said];
}

/** ms-swift has a message for each of an answer's calls; templates expect them in that answer. */
export function saidInMessages(messages: readonly unknown[]): Said[] {
  const all: Said[] = [];
  for (const message of messages) {
    const speaker = isFields(message) ? speakerOf(message) : undefined;
    const isCall = typeof speaker === 'string' && roleOf(speaker) === caller;
    for (const said of saidInMessage(message)) {
      const last = all.at(-1);
      if (isCall && last?.role === 'assistant' && last.isBad === said.isBad && !said.reasoning)
        all[all.length - 1] = {
          ...last,
          toolCalls: (last.toolCalls ?? []).concat(said.toolCalls ?? []),
          identity: `${last.identity ?? `assistant: ${last.content}`}\n${said.identity}`,
        };
      else all.push(said);
    }
  }
  return all;
}

/** What a field contains: one text by a speaker, a message, or a list of messages. Throws `UnknownShape`. */
export function saidInField(given: unknown, role: string): Said[] {
  if (Array.isArray(given)) return saidInMessages(given);
  if (isFields(given)) return saidInMessage({ ...given, role: speakerOf(given) ?? role });
  if (typeof given !== 'string') return [];
  if (/^\s*\[\{'(role|from|content|value)': /.test(given))
    throw new UnknownShape('messages written as Python literals: save the file as JSON Lines or Parquet');
  const value = /^\s*[[{].*"(role|from)"/s.test(given) ? unquoted(given) : given;
  const said = isMessages(value) ? saidInMessages([value].flat()) : [];
  return said.some((each) => isKnownRole(each.role) && !isEmpty(each)) ? said : saidBy(role, given);
}

/** The schemas of a record's tools, in the form that templates expect. */
export function toolsIn({ tools, functions }: Fields): readonly unknown[] {
  const listOf = (value: unknown): readonly Fields[] =>
    [unquoted(value)].flat().map(unquoted).filter(isFields);
  const wrapped = (schema: Fields): Fields => ({ type: 'function', function: schema });
  const all = [
    ...listOf(tools).map(({ input_schema: parameters, ...tool }) =>
      parameters ? wrapped({ ...tool, parameters }) : tool,
    ),
    ...listOf(functions).map(wrapped),
  ];
  return all.length === 0 ? all : (asJson(all) as readonly unknown[]);
}

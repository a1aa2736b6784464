/** Records of apps and data sets with a layout of their own, rewritten with the usual fields. */
import { withoutMentions } from '../chats/discord.ts';
import { hasTurnList } from '../conversations/conversation.ts';
import { type Fields, givenIn, isFields, snakeCase, unquoted } from '../conversations/fields.ts';
import { textIn } from '../conversations/messages.ts';

type Given = ReadonlyMap<string, unknown>;

/** The fields to replace, by their names in snake case; `undefined` removes one. Absent for another layout. */
type Dialect = (given: Given) => Fields | undefined;

const listIn = (value: unknown): readonly Fields[] => [unquoted(value)].flat().filter(isFields);

/** Without the edited and regenerated messages, where the export links each to the one before it. */
function lastBranchOf(messages: readonly Fields[]): readonly Fields[] {
  if (!messages.every((message) => message.parent_message_uuid)) return messages;
  let wanted = messages.at(-1)?.uuid;
  const branch: Fields[] = [];
  for (const message of messages.toReversed())
    if (message.uuid === wanted) {
      branch.push(message);
      wanted = message.parent_message_uuid;
    }
  return branch.reverse();
}

/** Beside `content`, `text` also has the thoughts, and a placeholder for each use of a tool. */
function shownByClaude({ content, text }: Fields): string {
  const parts = listIn(content);
  if (parts.length === 0) return textIn(text);
  return parts.flatMap((part) => textIn([part]).trim() || []).join('\n\n');
}

const claude: Dialect = (given) => {
  const all = listIn(given.get('chat_messages'));
  if (all.length === 0 || !all.every(({ sender }) => sender === 'human' || sender === 'assistant'))
    return undefined;
  const messages = lastBranchOf(all).map((each) => ({ role: each.sender, content: shownByClaude(each) }));
  return {
    name: undefined,
    chat_messages: undefined,
    messages: messages.filter(({ content }) => content !== ''),
  };
};

function messagesOfGemini({ role = 'user', parts, ...marks }: Fields): readonly Fields[] {
  const each = (name: string): readonly Fields[] =>
    listIn(parts).flatMap((part) => listIn(givenIn(part).get(name)));
  const results = each('function_response').map(({ name, response }) => ({
    role: 'tool',
    name,
    content: response,
  }));
  const message = { ...marks, role, content: parts, tool_calls: each('function_call') };
  return results.length > 0 && textIn(parts) === '' ? results : [...results, message];
}

const gemini: Dialect = (given) => {
  const contents = listIn(given.get('contents'));
  if (contents.length === 0 || !contents.every(({ parts }) => Array.isArray(parts))) return undefined;
  return {
    contents: undefined,
    system_instruction: undefined,
    tools: undefined,
    system: textIn(unquoted(given.get('system_instruction'))),
    functions: listIn(given.get('tools')).flatMap((tool) =>
      listIn(givenIn(tool).get('function_declarations')),
    ),
    messages: contents.flatMap(messagesOfGemini),
  };
};

/** xLAM lists a tool's parameters where JSON Schema has an object of them. */
const withSchema = ({ parameters: properties = {}, ...tool }: Fields): Fields => ({
  ...tool,
  parameters:
    isFields(properties) && properties.type === 'object' ? properties : { type: 'object', properties },
});

const xlam: Dialect = (given) => {
  const [query, calls] = [given.get('query'), listIn(given.get('answers'))];
  const areCalls = calls.length > 0 && calls.every((call) => 'name' in call && 'arguments' in call);
  if (typeof query !== 'string' || !areCalls) return undefined;
  return {
    query: undefined,
    answers: undefined,
    tools: undefined,
    functions: listIn(given.get('tools')).map(withSchema),
    messages: [
      { role: 'user', content: query.trim() },
      { role: 'assistant', tool_calls: calls },
    ],
  };
};

const wordsIn = (text: string): string => ` ${text.match(/[\p{L}\p{N}]+/gu)?.join(' ')} `;

/** The worked solution is the answer to learn. The bare result follows it, unless its last line has that. */
const solved: Dialect = (given) => {
  const [solution, answer] = [given.get('solution'), given.get('answer')];
  if (!given.has('problem') || typeof solution !== 'string' || !/string|number|bigint/.test(typeof answer))
    return undefined;
  const [steps, result] = [solution.trim(), String(answer).trim()];
  const hasResult = wordsIn(steps.slice(steps.lastIndexOf('\n') + 1)).includes(wordsIn(result));
  return { solution: undefined, answer: hasResult ? steps : `${steps}\n\n${result}` };
};

/** NVIDIA's OpenMath sets. A model's solution may not arrive at the expected answer, so that is not added. */
const generated: Dialect = (given) =>
  given.has('problem') || given.has('question')
    ? { generated_solution: undefined, expected_answer: undefined, answer: given.get('generated_solution') }
    : undefined;

/** Discord's data package has only its owner's messages. */
const discordPackage: Dialect = (given) => {
  const text = given.get('contents');
  const isMessage = given.has('id') && given.has('timestamp') && typeof text === 'string';
  return isMessage ? { contents: withoutMentions(text).trim() } : undefined;
};

/** Each with a field that it needs. */
const ofConversations: readonly (readonly [field: string, dialect: Dialect])[] = [
  ['chat_messages', claude],
  ['contents', gemini],
  ['answers', xlam],
  ['generated_solution', generated],
  ['solution', solved],
];
const ofAll: typeof ofConversations = [...ofConversations, ['contents', discordPackage]];

/** The same object for a record in no such layout. With privacy units a plain text stays, since budgets know it by its letters. */
export function inUsualLayout(record: Fields, hasUnits: boolean): Fields {
  const names = Object.keys(record).map(snakeCase);
  for (const [field, dialect] of hasUnits ? ofConversations : ofAll) {
    const changed = names.includes(field) && !hasTurnList(record) && dialect(givenIn(record));
    if (!changed) continue;
    return Object.fromEntries([
      ...Object.entries(record).filter(([name]) => !Object.hasOwn(changed, snakeCase(name))),
      ...Object.entries(changed).filter(([, value]) => value !== undefined),
    ]);
  }
  return record;
}

import type { Turn } from '../tokenizer.ts';

/** What data sets call those who speak. */
const roles: ReadonlyMap<string, string> = new Map([
  ...['human', 'prompter'].map((name) => [name, 'user'] as const),
  ...['gpt', 'chatgpt', 'model', 'bot', 'ai'].map((name) => [name, 'assistant'] as const),
]);

/** A conversation in the forms that templates accept, the most faithful first. */
export function* acceptableForms(turns: readonly Turn[]): Generator<readonly Turn[]> {
  const named = turns.map((turn) => ({ ...turn, role: roles.get(turn.role.toLowerCase()) ?? turn.role }));
  yield named;
  yield joinTurns(named);
  const asUser = (...others: string[]): readonly Turn[] =>
    joinTurns(named.map((turn) => (others.includes(turn.role) ? { ...turn, role: 'user' } : turn)));
  yield asUser('system', 'developer');
  yield asUser('tool');
  const plain = asUser('system', 'developer', 'tool');
  yield plain;
  const [first, ...rest] = plain.slice(plain.findIndex(({ role }) => role === 'user'));
  if (first) yield [{ ...first, ...(turns[0]?.tools && { tools: turns[0].tools }) }, ...rest];
}

const joinTexts = (...texts: (string | undefined)[]): string => texts.filter(Boolean).join('\n\n');

/** One turn for all that somebody says without a break. It is masked if any part of it is. */
function joinTurns(turns: readonly Turn[]): readonly Turn[] {
  const joined: Turn[] = [];
  for (const turn of turns) {
    const last = joined.at(-1);
    if (last?.role !== turn.role || turn.role === 'tool') {
      joined.push(turn);
      continue;
    }
    const reasoning = joinTexts(last.reasoning, turn.reasoning);
    const toolCalls = [...(last.toolCalls ?? []), ...(turn.toolCalls ?? [])];
    joined[joined.length - 1] = {
      ...last,
      content: joinTexts(last.content, turn.content),
      ...(reasoning !== '' && { reasoning }),
      ...(toolCalls.length > 0 && { toolCalls }),
      ...(turn.isMasked && { isMasked: true }),
    };
  }
  return joined;
}

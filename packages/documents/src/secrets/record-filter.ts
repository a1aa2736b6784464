/** Filters records and conversations, each by itself: with differential privacy none may affect another. */
import type { Turn } from '@murmuration/tokenizer';
import { conversationOf } from '../conversations/turns.ts';
import type { Described, Texts } from '../formats/texts.ts';
import { without } from './cuts.ts';
import { type Filtering, filterParagraphs } from './filtering.ts';
import { isLeftOut } from './scanner.ts';

/** Without bytes, nothing is left to learn. */
type Changed = Pick<Described, 'turns' | 'blocks'> & Pick<Texts, 'bytes'>;

const nothing: Changed = { bytes: Buffer.alloc(0) };

/** A turn that loses all of its text, or has a credential in a call, goes with its exchange. */
function filterTurns(
  text: Buffer,
  read: readonly Turn[],
  where: string,
  filtering: Filtering,
): Changed | undefined {
  const filter = (texts: readonly string[]) => filterParagraphs(texts, () => where, filtering);
  const hasSecret = (value: unknown): boolean => !!value && !!filter([JSON.stringify(value)]);
  const tools = read[0]?.tools;
  if (hasSecret(tools)) return nothing;
  const contents = filter(read.map(({ content }) => content));
  const filtered = read.map((turn, at): Turn | undefined => {
    const content = contents?.[at] ?? turn.content;
    const reasoning = turn.reasoning ? filter([turn.reasoning])?.[0] : undefined;
    if (hasSecret(turn.toolCalls?.map((call) => call.arguments)) || (turn.content && !content))
      return undefined;
    if (reasoning !== undefined) return { ...turn, content, reasoning };
    return content === turn.content ? turn : { ...turn, content };
  });
  if (filtered.every((turn, at) => turn === read[at])) return undefined;
  let exchange = 0;
  const exchanges = Map.groupBy(filtered, (_, at) =>
    read[at]?.role === 'user' && read[at - 1]?.role !== 'user' ? ++exchange : exchange,
  );
  const said = [...exchanges.values()]
    .filter((turns): turns is Turn[] => !turns.includes(undefined))
    .flat()
    .map((turn) =>
      turn.isMasked ? { ...turn, isPrompt: true, isBad: !text.includes(turn.content.trim()) } : turn,
    );
  const rest = said.length > 0 ? conversationOf(said, tools) : undefined;
  return rest && 'text' in rest && rest.turns
    ? { bytes: Buffer.from(rest.text), turns: rest.turns }
    : nothing;
}

function filterText(text: Buffer, where: string, { scan, findings }: Filtering): Changed | undefined {
  const cuts = scan(text).filter((found) => isLeftOut(found, where, findings));
  if (cuts.length === 0) return undefined;
  const bytes = without(text, cuts);
  return bytes.some((byte) => byte > 32) ? { bytes } : nothing;
}

/** `count`: of the file's earlier texts. The texts between two that change stay in their memory. */
export function* filterRecords(texts: Texts, count: number, filtering: Filtering): Generator<Texts> {
  const { bytes, ends = [], turns, units, numbers, speakers } = texts;
  const startOf = (index: number): number => (ends[index - 1] ?? -1) + 1;
  const between = (from: number, to: number): Texts => ({
    bytes: bytes.subarray(startOf(from), ends[to - 1]),
    ends: ends.slice(from, to).map((end) => end - startOf(from)),
    turns: new Map(ends.slice(from, to).map((_, at) => [at, turns?.get(from + at) ?? {}])),
    ...(units && { units: units.slice(from, to) }),
    ...(speakers && { speakers }),
  });
  let next = 0;
  for (const [index, end] of ends.entries()) {
    const [text, known] = [bytes.subarray(startOf(index), end), turns?.get(index)];
    const where = `${speakers ? 'conversation' : 'record'} ${numbers?.[index] ?? count + index + 1}`;
    const changed = known?.turns
      ? filterTurns(text, known.turns, where, filtering)
      : filterText(text, where, filtering);
    if (!changed) continue;
    if (index > next) yield between(next, index);
    next = index + 1;
    // A translation may have the same secret in a language that no detector knows.
    if (changed === nothing || known?.group) continue;
    const { bytes: rest, ...parts } = changed;
    const marked = filtering.hasUnits && {
      identity: known?.identity ?? text.toString(),
      ...(known?.sharesIdentity && { sharesIdentity: true, ownIdentity: text.toString() }),
    };
    yield {
      ...between(index, next),
      bytes: rest,
      ends: [rest.length],
      turns: new Map([[0, { ...parts, ...marked }]]),
    };
  }
  if (next < ends.length) yield next === 0 ? texts : between(next, ends.length);
}

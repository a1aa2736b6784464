/** What the records of an export contain that their app does not show. */
import { branchOf } from '../conversations/conversation.ts';
import { type Fields, isFields, isGiven, unquoted } from '../conversations/fields.ts';
import { textIn } from '../conversations/messages.ts';

type LeavesOut = (what: string) => boolean;

function unseenKindOf({ author, recipient, channel, metadata }: Fields): string | undefined {
  const role = isFields(author) ? author.role : undefined;
  if (recipient === 'bio') return 'memory note';
  if (role === 'tool' || (role !== 'user' && (recipient ?? 'all') !== 'all')) return 'tool message';
  const isHidden =
    isFields(metadata) &&
    (metadata.is_visually_hidden_from_conversation || metadata.is_thinking_preamble_message);
  return isHidden || role === 'system' || (channel ?? 'final') !== 'final' ? 'hidden text' : undefined;
}

/** Of ChatGPT's widgets, an entity and a link stand for words of the sentence. */
function wordsOfWidget(widget: string): string {
  const [kind = '', first = ''] = widget.split('\ue202');
  if (!/entity$|^(url|link_title|video)$/.test(kind)) return '';
  const value = unquoted(first);
  const words: unknown = Array.isArray(value) ? value[1] : value;
  return typeof words === 'string' ? words : '';
}

const withoutCitations = (text: string): string =>
  text
    .replace(/( ?)\ue200([^\ue200\ue201]*)(?:\ue201|$)/g, (_, space: string, widget: string) => {
      const words = wordsOfWidget(widget);
      return words && space + words;
    })
    .replace(
      / ?(【[\d:]+†[^【】]*】|:{1,2}contentReference\[oaicite:\d+\]\{index=\d+\})|[\ue200-\ue206]/g,
      '',
    );

function shownMessage(message: unknown, leavesOut: LeavesOut): unknown {
  if (!isFields(message)) return message;
  const [kind, text] = [unseenKindOf(message), textIn(message.content)];
  // Every conversation begins with an empty system message.
  if (kind) return (kind !== 'hidden text' || isGiven(text)) && leavesOut(kind) ? undefined : message;
  const content = withoutCitations(text);
  return content !== text && leavesOut('citation marks') ? { ...message, content } : message;
}

function shownTree(record: Fields, leavesOut: LeavesOut): Fields {
  const branch = branchOf(record);
  const shown = branch.map((message) => shownMessage(message, leavesOut));
  if (shown.every((message, at) => message === branch[at])) return record;
  const nodes = shown.map((message, at) => [at, { message, parent: String(at - 1) }]);
  return { ...record, mapping: Object.fromEntries(nodes), current_node: String(nodes.length - 1) };
}

/** The same object if nothing is left out, and none for a trashed note. `named`: the fields that its owner chose. */
export function shownRecord(
  record: Fields,
  named: readonly string[],
  leavesOut: LeavesOut,
): Fields | undefined {
  const { isTrashed, trashed, content } = record;
  // Google Keep, Standard Notes.
  if ((isTrashed ?? trashed ?? (isFields(content) && content.trashed)) === true)
    return leavesOut('trashed note') ? undefined : record;
  if (named.length > 0) return record;
  // Claude summarizes each conversation for its memory.
  if (record.chat_messages && isGiven(record.summary) && leavesOut('memory note'))
    return { ...record, summary: undefined };
  return record.mapping ? shownTree(record, leavesOut) : record;
}

/** What the sender of an email wrote, under its subject. */
import type { Email } from 'postal-mime';
import type { Block } from '../content/blocks.ts';
import type { Findings } from '../content/findings.ts';
import type { Attributes } from '../content/markup-parser.ts';
import { BlockBuilder } from './block-builder.ts';
import { listDepthMax } from './defaults.ts';
import { htmlParser } from './html-parser.ts';
import type { Role } from './role.ts';

const quoted = 'quoted mail';
/** Mail programs wrap lines at 72 to 78 characters, so a line of this length was not ended by its author. */
const wrappedLine = /^(?=.* ).{60,80}$/;
const replyPrefix = /^((re|fwd?|aw|wg|sv|tr|rv|回复|转发) ?[:：]\s*){1,20}/i;
const separator =
  /^-{2,20} ?(original|forwarded|ursprüngliche|weitergeleitete|message|mensaje|messaggio|исходное|原始)[^-]{0,30}--|^Begin forwarded message:/i;
const sender = /^\*?(from|von|de|da|van|från|fra|od|от|发件人|差出人|보낸 사람)\s?[:：]/i;
const subjectField =
  /^\*?(subject|betreff|objet|asunto|assunto|oggetto|onderwerp|ämne|emne|temat|тема|主题|件名|제목)\s?[:：]/i;
const isAttribution = (line: string): boolean =>
  line.length < 300 && /[:：]$/.test(line) && /\d:\d\d|wrote|writes|schrieb|écrit|escribió/.test(line);

function roleOf(tag: string, { type, class: classes = '' }: Attributes): Role | undefined {
  if (tag === 'blockquote' && type === 'cite') return { hidden: quoted };
  // Answers between quotations stand in Gmail's `div.gmail_quote`.
  if (tag === 'blockquote' && classes.includes('gmail_quote')) return { hidden: quoted };
  if (/yahoo_quoted|protonmail_quote/.test(classes)) return { hidden: quoted };
  return /gmail_signature|moz-signature/.test(classes) ? { kind: 'aside' } : undefined;
}

/** Drops lines after `>` and their attributions, and all after the header of an earlier email. */
function withoutQuotes(blocks: readonly Block[], leavesOut: (block: number) => boolean): Block[] {
  const lines = blocks.flatMap(({ text }, block) =>
    text.split('\n').map((line) => ({ line: line.trim(), written: line, block })),
  );
  const kept = blocks.map((): string[] => []);
  const lineAt = (at: number): string => lines[at]?.line ?? '';
  const introduces = (text: string, next: number): boolean =>
    isAttribution(text) && (lineAt(next).startsWith('>') || /\S@\S+ ?>/.test(text));
  let isEarlier = false;
  let isLeftOut: boolean | undefined;
  for (const [at, { line, written, block }] of lines.entries()) {
    isEarlier ||=
      separator.test(line) ||
      (sender.test(line) && lines.slice(at, at + 10).some((next) => subjectField.test(next.line)));
    const isWrapped =
      /^(On|Am|Le|El) .*\d{4}/.test(line) &&
      lines[at + 1]?.block === block &&
      introduces(`${line} ${lineAt(at + 1)}`, at + 2);
    const isQuoted = isEarlier || line.startsWith('>') || isWrapped || introduces(line, at + 1);
    isLeftOut = isQuoted ? (isLeftOut ?? leavesOut(block)) : undefined;
    if (!isLeftOut) kept[block]?.push(written);
  }
  return blocks
    .map((block, at) => ({ ...block, text: kept[at]?.join('\n') ?? '' }))
    .filter(({ text }) => /[^\s_-]/.test(text));
}

/** Finds the items in a paragraph of plain text, and joins wrapped lines. */
function unwrapped(block: Block): Block[] {
  if (block.kind !== 'paragraph') return [block];
  return block.text.split(/\n(?= {0,20}(?:[-*•]|\d{1,2}[.)]) +\S)/).map((part) => {
    const [bullet = '', indent = '', number] = /^( {0,20})(?:[-*•]|(\d{1,2})[.)]) +(?=\S)/.exec(part) ?? [];
    const lines = part.split('\n').map((line) => line.trim() + (wrappedLine.test(line) ? ' ' : '\n'));
    const text = lines
      .join('')
      .slice(bullet.length - indent.length)
      .trim();
    const level = Math.min(1 + Math.floor(indent.length / 2), listDepthMax);
    return bullet
      ? { kind: 'item', level, text: number ? `${number}. ${text}` : text }
      : { kind: 'paragraph', text };
  });
}

/** What follows `-- ` is a signature. */
const paragraphsOf = (text: string): Block[] =>
  text
    .replace(/\r\n?/g, '\n')
    .split(/^-- $/m)
    .flatMap((part, at) =>
      part.split(/\n\s*\n/).map(
        (lines): Block => ({
          kind: at > 0 ? 'aside' : 'paragraph',
          text: lines.replace(/^ *\n/, '').trimEnd(),
        }),
      ),
    );

/** HTML is preferred, since its plain alternative shows neither tables nor what is struck out. */
export function blocksOfMail(
  { subject = '', text = '', html }: Email,
  findings: Findings,
  where?: string,
): Block[] {
  const builder = new BlockBuilder(findings, where ? () => where : undefined);
  if (html) htmlParser(builder, { roleOf }).end(html);
  const formatted = builder.end();
  const leavesOut = (block: number): boolean => findings.leavesOut(quoted, where ?? `paragraph ${block + 1}`);
  const blocks =
    formatted.length > 0
      ? withoutQuotes(formatted, leavesOut)
      : withoutQuotes(paragraphsOf(text), leavesOut).flatMap(unwrapped);
  const title = subject.replace(replyPrefix, '').trim();
  return title && blocks.length > 0 ? [{ kind: 'heading', level: 0, text: title }, ...blocks] : blocks;
}

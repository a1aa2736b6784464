/** The blocks of plain text, with the conventions that reStructuredText shares. */
import type { Block } from '@murmuration/documents';
import { listMarker, unwrapped } from '@murmuration/documents';
import { headingLengthMax } from './defaults.ts';

const rule = /^([-=~^*#"_+])\1{2,}$/;
const indentOf = (line: string): number => line.search(/\S/);

const withoutRoles = (text: string): string =>
  text
    .replace(/(?::[a-z:]{1,20}:)?``?[~!]?([^`<']{1,200}?)(?: <[^`>]{1,300}>)?``?_{0,2}/g, '$1')
    .replace(/::$/, ':')
    .replace(/^\^\[\d+\] | ?\^ ?\[\d+\]/g, '');

/** By `## `, `Chapter 2. ` or `2.1. `. */
function headingOf(line: string): Block | undefined {
  const [, hashes, number = '', text] =
    /^(?:(#{1,6})|([\dA-Z]\d?\.(?:\d{1,2}\.){1,5}|(?:Chapter|Appendix) \w{1,2}\.)) (.+)/.exec(line) ?? [];
  if (!text || (number && text.endsWith('.'))) return undefined;
  if (/^# [a-z].*[-/=_.]\w/.test(line)) return { kind: 'code', text: line };
  return { kind: 'heading', text, level: hashes?.length ?? number.split('.').length - 1 };
}

/** Several lines after `# ` are a wrapped comment, not headings. */
const withoutCommentMarks = (text: string): string =>
  text.replace(/^# .{40,}(?:\n# .+)+/gm, (lines) => `\n${lines.replace(/^# /gm, '')}\n`);

/** A name such as `--force` on a line of its own leads into the indented paragraph below it. */
const withTermColons = (text: string): string =>
  text.replace(
    /(?<=\n\n)( {0,20})(?:--?|\/)?[a-z](?![.)] ).{0,60}[\w)>\]](?=\n\n?\1 {2,8}\p{Lu})/gu,
    '$&:\n',
  );

export function blocksOfPlainText(document: string): Block[] {
  const blocks: Block[] = [];
  const underlines = new Set<string>();
  let itemIndents: number[] = [];
  let codeIndent = Number.POSITIVE_INFINITY;

  function addLine(line: string, continues: boolean): void {
    const [text, indent, heading] = [withoutRoles(line.trim()), indentOf(line), headingOf(line)];
    const last = blocks.at(-1);
    itemIndents = itemIndents.filter((outer) => outer < indent);
    if (heading) blocks.push(heading);
    else if (listMarker.test(text))
      blocks.push({ kind: 'item', text: text.replace(listMarker, ''), level: itemIndents.push(indent) });
    else if ((last?.kind === 'paragraph' && continues) || (last?.kind === 'item' && itemIndents.length > 0))
      blocks.splice(-1, 1, { ...last, text: `${last.text}\n${text}` });
    else if (text) blocks.push({ kind: 'paragraph', text });
  }

  function addLines(lines: string[]): void {
    if (rule.test(lines[0]?.trim() ?? '')) lines.shift();
    const [text = '', second = ''] = lines.slice(0, 2).map((line) => withoutRoles(line.trim()));
    if (rule.test(second) && text.length <= headingLengthMax && !text.endsWith('.')) {
      const level = [...underlines.add(second.charAt(0))].indexOf(second.charAt(0)) + 1;
      blocks.push({ kind: 'heading', text, level });
      lines.splice(0, 2);
    }
    const kept = lines.filter((line) => !rule.test(line.trim()));
    for (const [at, line] of unwrapped(kept.join('\n')).split('\n').entries()) addLine(line, at > 0);
  }

  const spaced = withTermColons(withoutCommentMarks(document)).replace(/^#{1,6} .*/gm, '\n$&\n');
  for (const paragraph of spaced.match(/(?:^[^\S\n]*\S.*\n?)+/gm) ?? []) {
    const text = paragraph.replace(/\.\. (?:note|warning|important|caution|tip)::/, '').trimEnd();
    if (indentOf(text) > codeIndent || /^\s*(?:>>>|\$) /.test(text))
      blocks.push({ kind: 'code', text: text.trim() });
    else {
      codeIndent = /::$|^\s*\.\. (?:code|toctree)/.test(text) ? indentOf(text) : Number.POSITIVE_INFINITY;
      if (!/^\s*\.\. /.test(text)) addLines(text.split('\n'));
    }
  }
  return blocks;
}

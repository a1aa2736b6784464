import type { MarkdownIt, Token } from 'markdown-it';
import { type Block, rowOf } from '../blocks.ts';
import { withoutNoteSyntax } from './note-syntax.ts';
import { unwrapped } from './wrapped-lines.ts';

let parser: Promise<MarkdownIt> | undefined;

function textOf({ children }: Token): string {
  let struck = 0;
  const pieces = (children ?? []).map(({ type, tag, nesting, content }) => {
    if (tag === 's') struck += nesting;
    if (struck > 0 || type === 'image' || type === 'html_inline') return '';
    return { softbreak: '\n', hardbreak: '\n' }[type] ?? content;
  });
  return unwrapped(pieces.join('')).replace(/ +/g, ' ').trim();
}

export async function blocksOfMarkdown(markdown: string): Promise<Block[]> {
  parser ??= import('markdown-it').then(({ default: create }) =>
    create({ html: true }).disable('html_block'),
  );
  const tokens = (await parser).parse(withoutNoteSyntax(markdown), {});
  const blocks: Block[] = [];
  const headers: string[] = [];
  const cells: string[] = [];
  let depth = 0;
  for (const [at, token] of tokens.entries()) {
    if (token.tag === 'li') depth += token.nesting;
    else if (token.tag === 'table') headers.length = 0;
    else if (token.type === 'tr_close') blocks.push(...rowOf(headers, cells.splice(0)));
    else if (token.tag === 'code') blocks.push({ kind: 'code', text: token.content.trimEnd() });
    else if (token.type === 'inline') {
      const [text, tag = '', outer] = [textOf(token), tokens[at - 1]?.tag, tokens[at - 2]];
      const number = outer?.tag === 'li' && outer.info ? `${outer.info}. ` : '';
      if (tag === 'th') headers.push(text);
      else if (tag === 'td') cells.push(text);
      else if (tag !== 'p') blocks.push({ kind: 'heading', text, level: Number(tag[1]) });
      else if (depth > 0) blocks.push({ kind: 'item', text: number + text, level: depth });
      else blocks.push({ kind: 'paragraph', text });
    }
  }
  return blocks.filter(({ text }) => text);
}

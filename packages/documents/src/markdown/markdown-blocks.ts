/** Markdown may contain HTML, so it is rendered, and read as a page. */
import type { MarkdownIt } from 'markdown-it';
import type { Block } from '../content/blocks.ts';
import { Findings } from '../content/findings.ts';
import { LeftOut } from '../errors.ts';
import { BlockBuilder } from '../structure/block-builder.ts';
import { htmlParser } from '../structure/html-parser.ts';
import { withoutNoteSyntax } from './note-syntax.ts';
import { unwrapped } from './wrapped-lines.ts';

/** Any other within a line is a placeholder, as in `cd <folder>`. */
const inlineTag =
  /^<(?:!|\/|[^>]*[=/]|(?:[abipqsu]|abbr|big|br|center|cite|code|del|details|div|em|h\d|ins|kbd|li|mark|[ou]l|samp|small|span|strike|strong|su[bp]|summary|table|t[dhrt]|var|wbr)[\s>]|\w+ hidden)/i;

async function createRenderer(): Promise<MarkdownIt> {
  const markdown = (await import('markdown-it')).default({ breaks: true });
  markdown.core.ruler.before('inline', 'unwrap', ({ tokens }) => {
    for (const token of tokens)
      if (token.type === 'inline')
        token.content = token.content
          .split(/(?: {2}|\\)\n/)
          .map(unwrapped)
          .join('\n');
  });
  markdown.core.ruler.push('text', ({ tokens }) => {
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      if (token.type === 'html_inline' && !inlineTag.test(token.content)) token.type = 'text';
      // In a note, a bold line is a warning as often as a heading.
      if (token.tag === 'strong') token.tag = 'span';
    }
  });
  return markdown;
}

let loading: Promise<MarkdownIt> | undefined;

/** Without struck-out and hidden text. HTML that is nested too deeply is read as text. */
export async function blocksOfMarkdown(markdown: string): Promise<Block[]> {
  loading ??= createRenderer();
  const renderer = await loading;
  const read = (html: boolean): Block[] => {
    const builder = new BlockBuilder(new Findings());
    htmlParser(builder).end(renderer.set({ html }).render(withoutNoteSyntax(markdown)));
    return builder.end();
  };
  try {
    return read(true);
  } catch (error) {
    if (error instanceof LeftOut) return read(false);
    throw error;
  }
}

import { Parser, type ParserOptions } from 'htmlparser2';
import { markupBytesMax, markupDepthMax } from '../../defaults.ts';
import { LeftOut } from '../../errors.ts';
import type { TextContent } from '../source/source-file.ts';
import type { Prose } from './prose.ts';
import type { Texts } from './texts.ts';

export interface MarkupHandler {
  onopentag(name: string, attributes: Readonly<Record<string, string>>): void;
  ontext?(text: string): void;
  onclosetag?(name: string): void;
}

/** A parser that throws `LeftOut` for too many elements within each other, since each end looks through all of them. */
export function markupParser(handler: MarkupHandler, options?: ParserOptions): Parser {
  let depth = 0;
  return new Parser(
    {
      onopentag(name, attributes) {
        if (++depth > markupDepthMax) throw new LeftOut(`elements nested more than ${markupDepthMax} deep`);
        handler.onopentag(name, attributes);
      },
      ontext: (text) => handler.ontext?.(text),
      onclosetag(name) {
        depth--;
        handler.onclosetag?.(name);
      },
    },
    options,
  );
}

/** Reads XML that is in memory. */
export const parseXml = (xml: string, handler: MarkupHandler): void =>
  markupParser(handler, { xmlMode: true }).end(xml);

/**
 * The prose that a parser makes of a text, as it comes. Throws `LeftOut` for a tag or comment without end, and where
 * there is none.
 */
export async function* proseIn(text: TextContent, parser: Parser, prose: Prose): AsyncGenerator<Texts> {
  const decoder = new TextDecoder();
  let written = 0;
  for await (const chunk of text.chunks()) {
    const markup = decoder.decode(chunk, { stream: true });
    written += markup.length;
    parser.write(markup);
    if (written - parser.endIndex > markupBytesMax) throw new LeftOut('an unclosed tag or comment');
    const some = prose.take();
    if (some !== '') yield { bytes: Buffer.from(some), isContinued: true };
  }
  parser.end();
  const rest = prose.end();
  if (rest === '') throw new LeftOut('a page without text');
  yield { bytes: Buffer.from(rest), isContinued: true };
}

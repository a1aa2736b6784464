import { Parser, type ParserOptions } from 'htmlparser2';
import { markupDepthMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';

export type Attributes = Readonly<Record<string, string>>;

export interface MarkupHandler {
  onopentag(name: string, attributes: Attributes): void;
  ontext?(text: string): void;
  oncomment?(text: string): void;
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
      oncomment: (text) => handler.oncomment?.(text),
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

/** All elements of some names, whatever their prefix, in order. */
export function elementsIn(
  xml: string,
  ...names: readonly string[]
): { name: string; attributes: Attributes }[] {
  const found: { name: string; attributes: Attributes }[] = [];
  parseXml(xml, {
    onopentag(prefixed, attributes) {
      const name = prefixed.replace(/^.*:/, '');
      if (names.includes(name)) found.push({ name, attributes });
    },
  });
  return found;
}

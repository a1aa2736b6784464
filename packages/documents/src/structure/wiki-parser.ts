import type { Parser } from 'htmlparser2';
import { markupParser } from '../content/markup-parser.ts';
import { LeftOut } from '../errors.ts';
import type { BlockBuilder } from './block-builder.ts';
import { sourceCharactersMax } from './defaults.ts';
import { htmlParser } from './html-parser.ts';
import { paragraph, rolesByName, skipped } from './role.ts';
import { htmlOfWikitext } from './wikitext.ts';

const extensions = rolesByName({
  'ref references gallery imagemap timeline score includeonly inputbox templatedata': skipped,
});
/** Files, interface messages, templates and modules. Talk pages have the odd numbers. */
const technicalNamespaces = new Set([6, 8, 10, 828]);
const fields = new Set(['title', 'ns', 'timestamp', 'model', 'text', 'namespace']);

/** Reads the newest revision of each content page in a MediaWiki export. With `dir=desc` it comes first. */
export function wikiParser(builder: BlockBuilder): Parser {
  /** Links to them show no text in their line. */
  const embedded = new Map([
    ['6', 'file'],
    ['14', 'category'],
  ]);
  let page: Record<string, string> = {};
  let newest: typeof page = {};
  let field: string | undefined;
  let key = '';

  function endPage({ title = '', ns = '0', model = 'wikitext', text = '', redirect }: typeof page): void {
    const isContent = Number(ns) % 2 === 0 && !technicalNamespaces.has(Number(ns)) && model === 'wikitext';
    if (!isContent || redirect || /^#redirect/i.test(text)) return;
    builder.entitle(title);
    builder.open(paragraph);
    const html = htmlOfWikitext(text, ['file', 'image', 'category', ...embedded.values()]);
    htmlParser(builder, { roleOf: (tag) => extensions.get(tag) }).end(html);
    builder.close();
  }

  return markupParser(
    {
      onopentag(name, attributes) {
        if (name === 'page') [page, newest] = [{}, {}];
        if (name === 'redirect') page.redirect = name;
        key = attributes.key ?? '';
        field = fields.has(name) ? name : undefined;
        if (field) page[field] = '';
      },
      ontext(text) {
        if (!field) return;
        const all = page[field] + text;
        if (all.length > sourceCharactersMax)
          throw new LeftOut(`a wiki page of more than ${sourceCharactersMax} characters`);
        page[field] = all;
      },
      onclosetag(name) {
        field = undefined;
        if (name === 'namespace' && embedded.has(key)) embedded.set(key, page.namespace?.toLowerCase() ?? '');
        if (name === 'revision' && (page.timestamp ?? '') >= (newest.timestamp ?? '')) newest = { ...page };
        if (name === 'page') endPage({ ...page, ...newest });
      },
    },
    { xmlMode: true },
  );
}

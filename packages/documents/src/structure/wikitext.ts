/**
 * Wikitext as HTML, which it may also contain. wtf_wikipedia expands only the templates: in whole pages it keeps
 * struck-out text, drops code, flattens lists and takes tables out of their place.
 */
import wtf from 'wtf_wikipedia';
import { inlineCharactersMax, listDepthMax } from './defaults.ts';

const literal =
  /<!--.*?(?:-->|$)|<(nowiki|pre|syntaxhighlight|source|math|ref)(?: ([^<>]*))?(?<!\/)>(.*?)(?:<\/\1>|$)/gis;
const escaped = (text: string): string =>
  text.replace(/[<>[\]{}|'=*#:;!_\n]|&#?\w+;/g, (sign) =>
    sign.length > 1 ? sign : `&#${sign.charCodeAt(0)};`,
  );

function htmlOfLiteral(all: string, tag?: string, attributes = '', text = ''): string {
  if (!tag) return all.replace(/[\n|{}[\]]/g, ' ');
  if (/^ref$/i.test(tag)) return '';
  return /nowiki|math|inline/i.test(tag + attributes) ? escaped(text) : `<pre>${escaped(text)}</pre>`;
}

/** Replaces each outermost pair of double brackets, by what is within it. */
function replacePairs(text: string, brackets: RegExp, replace: (inner: string) => string): string {
  const starts: number[] = [];
  const pairs: { start: number; end: number }[] = [];
  for (const { 1: opens, index } of text.matchAll(brackets)) {
    const start = opens ? void starts.push(index) : starts.pop();
    if (start === undefined) continue;
    while ((pairs.at(-1)?.start ?? -1) > start) pairs.pop();
    pairs.push({ start, end: index + 2 });
  }
  const replaced = pairs.map(
    ({ start, end }, at) => text.slice(pairs[at - 1]?.end, start) + replace(text.slice(start + 2, end - 2)),
  );
  return replaced.join('') + text.slice(pairs.at(-1)?.end);
}

/** Tags and ideographic full stops pass the library as private-use characters. */
const shielded = (text: string): string =>
  text.replace(/<[^<>]*>|。/g, (tag) =>
    tag.replace(/[ -~。]/g, (sign) => String.fromCodePoint(0xf0000 + sign.charCodeAt(0))),
  );
const unshielded = (text: string): string =>
  text.replace(/[\u{f0000}-\u{f3002}]/gu, (sign) =>
    String.fromCharCode((sign.codePointAt(0) ?? 0) - 0xf0000),
  );

function expanded(template: string): string {
  const [name = '', ...values] = template.split('|').map((part) => part.trim());
  if (template.length > inlineCharactersMax || /^(cite|citation|sfn|efn|refn)/i.test(name)) return '';
  if (/^(s|strike|strikethrough|del|sup|sub)$/i.test(name))
    return `<${name.slice(0, 6)}>${values[0] ?? ''}</${name.slice(0, 6)}>`;
  const document = wtf(`{{${template}}}`);
  const facts = Object.entries(document.infobox()?.keyValue() ?? {}).filter(
    ([key, value]) => value && !/image|logo|caption|^alt$/.test(key),
  );
  if (facts.length > 0)
    return `<table>${facts.map(([key, value]) => `<tr><th>${key.replaceAll('_', ' ')}<td>${value.replace(/\n+/g, ', ')}`).join('')}</table>`;
  // A wiki's own templates, such as notes and warnings, have their text as a parameter.
  const sentences = values
    .map((value) => value.replace(/^(1|text|content) *=/, ''))
    .filter((value) => /^[^={}]{20,}$/.test(value) && /[\p{Sentence_Terminal}\u{f3002}]$/u.test(value));
  return document.text() || sentences.join(' ');
}

function textOfTemplate(template: string): string {
  try {
    return unshielded(expanded(shielded(template)));
  } catch {
    // The library throws for some malformed parameters, which must not cost the whole export.
    return '';
  }
}

function htmlOfLink(link: string, embedded: readonly string[]): string {
  const prefix = /^([^:|]+):/.exec(link)?.[1] ?? '';
  const isTranslation = /^[a-z]{2,3}(-[a-z]+)?$/.test(prefix) && !link.includes('|');
  if (isTranslation || embedded.includes(prefix.trim().toLowerCase())) return '';
  return `<a href>${link.slice(link.indexOf('|') + 1).replace(/^:/, '') || link.slice(0, -1)}</a>`;
}

function htmlOfTableLine(line: string): string {
  if (line.startsWith('|}')) return `</table>${line.slice(2)}`;
  if (line.startsWith('|-')) return `</tr><tr ${line.replace(/^\|-+/, '')}>`;
  const tag = line.startsWith('|+') ? 'caption' : line.startsWith('!') ? 'th' : 'td';
  const cells = line.replace(/^(\|\+|.)/, '').split(tag === 'th' ? /!!|\|\|/ : '||');
  const html = cells.map((cell) => {
    const [start = '', attributes = ''] = /^([^|<>]*)\|/.exec(cell) ?? [];
    return `<${tag} ${attributes}>${cell.slice(start.length)}`;
  });
  return html.join('') + (tag === 'caption' ? '</caption>' : '');
}

function htmlOfLines(lines: readonly string[]): string {
  const lists: string[] = [];
  let tables = 0;
  const htmlOf = (line: string, marks: string): string => {
    const text = line.slice(marks.length).trim();
    if (text.startsWith('{|')) {
      tables++;
      return `<table ${text.slice(2)}><tr>`;
    }
    if (tables > 0 && /^[|!]/.test(text)) {
      if (text.startsWith('|}')) tables--;
      return htmlOfTableLine(text);
    }
    if (marks) return { ';': `<dt>${text}</dt>`, ':': `<dd>${text}</dd>` }[marks.slice(-1)] ?? `<li>${text}`;
    const [, signs, title, rest = ''] = /^(={1,6})(.+?)\1 ?(<!--.*)?$/.exec(text) ?? [];
    if (signs) return `<h${signs.length}>${title}</h${signs.length}>${rest}`;
    return /^(-{4,})?$/.test(text) ? '<hr>' : text;
  };
  return lines
    .map((line) => {
      const marks = /^[*#:;]*/.exec(line)?.[0] ?? '';
      const wanted = Array.from(marks.replace(/[:;]/g, '').slice(0, listDepthMax), (mark) =>
        mark === '#' ? 'ol' : 'ul',
      );
      let tags = '';
      while (lists.some((list, at) => list !== wanted[at])) tags += `</${lists.pop()}>`;
      for (const list of wanted.slice(lists.length)) {
        lists.push(list);
        tags += `<${list}>`;
      }
      return tags + htmlOf(line, marks);
    })
    .join('\n');
}

/** `embedded` has the namespaces of files and categories, in lower case. */
export function htmlOfWikitext(wikitext: string, embedded: readonly string[]): string {
  const bare = wikitext.replace(literal, htmlOfLiteral).replace(/<(?!!--|\/?[a-z][^<>]*>)/gi, '&lt;');
  const linked = replacePairs(bare, /(\[\[)|\]\](?!\](?!\]))/g, (link) => htmlOfLink(link, embedded));
  const inline = replacePairs(linked, /(\{\{)|\}\}/g, textOfTemplate)
    .replace(/\[(?:https?:)?\/\/[^\s[\]]+(?: ([^[\]\n]*))?\]/g, '<a href>$1</a>')
    .replace(/'{2,5}|__[A-Z]{3,20}__| \([ ,;]{0,9}\)/g, '');
  return htmlOfLines(inline.split('\n'));
}

/** HTML in which every string is text: only `h` makes markup. */
import type { CreateElement } from '@murmuration/base/metrics';

export interface Markup {
  readonly html: string;
}

/** Without control characters, and without those that would reverse the figures beside a name. */
const escaped = (text: string): string =>
  text.replace(/[\p{Cc}\p{Bidi_Control}]/gu, ' ').replace(/[&<>"]/g, (found) => `&#${found.charCodeAt(0)};`);

export const h: CreateElement<Markup> = (tag, attributes, ...children) => {
  const named = Object.entries(attributes).map(([name, value]) => ` ${name}="${escaped(String(value))}"`);
  const content = children.map((child) => (typeof child === 'string' ? escaped(child) : child.html));
  return { html: `<${tag}${named.join('')}>${content.join('')}</${tag}>` };
};

export type Cells = readonly (string | Markup)[];

/** The first cell of a row is its heading. */
export function table(header: Cells, rows: readonly Cells[]): Markup {
  const rowOf = ([name = '', ...cells]: Cells): Markup =>
    h('tr', {}, h('th', { scope: 'row' }, name), ...cells.map((cell) => h('td', {}, cell)));
  const head = h('thead', {}, h('tr', {}, ...header.map((name) => h('th', { scope: 'col' }, name))));
  return h(
    'table',
    {},
    header.length > 0 ? head : '',
    h('tbody', {}, { html: rows.map((row) => rowOf(row).html).join('\n') }),
  );
}

const style = `
:root { --accent: #16707f; --quiet: #5d6b70; --line: #dfe3e1; color: #1d2a30; font: 15px/1.45 system-ui, "Noto Sans", sans-serif }
body { max-width: 50rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: anywhere }
h2 { margin-top: 2rem; border-bottom: 2px solid var(--accent) }
h2, h3, .lead { break-after: avoid }
table { width: 100%; margin: 0.75rem 0; border-collapse: collapse; table-layout: fixed; font-variant-numeric: tabular-nums }
th, td { padding: 0.2rem 0.75rem 0.2rem 0; border-bottom: 1px solid var(--line); text-align: left; vertical-align: top }
th:first-child { width: 25% }
tbody th { font-weight: 400 }
.fitted table { table-layout: auto; font-size: min(1rem, 4.8rem / var(--columns) + 0.19rem) }
.fitted :is(th, td) { padding-right: 0.75em }
.fitted td { overflow-wrap: normal }
.fitted th:first-child { width: auto; min-width: 8em }
@media screen { .fitted { overflow-x: auto } }
tr, figure, table:not(:has(tr:nth-child(12))) { break-inside: avoid }
figure { margin: 1rem 0; text-align: center }
figure svg { width: 22rem; max-width: 100% }
.wide { width: 44rem }
.forest { position: absolute; inset: 0; width: 100%; height: 100%; font-size: 0.8rem; text-anchor: middle; dominant-baseline: central }
:has(> .forest) { position: relative; width: 22% }
tr:has(.forest) > :first-child { width: 19% }
tr:has(.forest) > :nth-child(3) { width: 23% }
tr:has(.forest) > :nth-child(4) { width: 8% }
figcaption, .note { color: var(--quiet); font-size: 0.9rem; text-align: left }
:is(table, .fitted) + .note { break-before: avoid; break-inside: avoid }
.caution { padding-left: 0.75rem; border-left: 4px solid #b0662b }
.level { padding-left: 1.25rem }
.bar { margin-top: 0.3rem; border-top: 0.8rem solid var(--accent) }
@page { margin: 18mm }
@media print { :root { font-size: 9.5pt } body { margin-block: 0 } section + section { break-before: page } }
`;

/** A document that loads nothing and runs nothing. */
export const htmlDocument = (title: string, ...body: readonly Markup[]): string => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
${h('title', {}, title).html}
<style>${style}</style>
${h('body', {}, ...body).html}
</html>
`;

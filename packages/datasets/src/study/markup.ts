/** Rewrites Markdown so that each line means something by itself. */

const frontMatter = /^---\n(?:\w+:.*\n(?:[ -] .*\n)*)+---\n/;
const table = /^(\|.*)\n\|[ :|-]+\n((?:\|.*(?:\n|$))+)/gm;
const nestedList = /^([-*•] .*?):?\n((?:[ \t]+[-*•] .*(?:\n|$))+)/gm;

const cellsOf = (row: string): string[] =>
  row
    .trim()
    .replace(/^\||\|$/g, '')
    .split(/(?<!\\)\|/)
    .map((cell) => cell.trim());

/** Each row becomes a paragraph that names its columns. */
function rowsOf(_: string, header: string, body: string): string {
  const names = cellsOf(header);
  const named = (row: string): string[] =>
    cellsOf(row).flatMap((cell, at) => (cell ? [names[at], cell].filter(Boolean).join(': ') : []));
  return body
    .trim()
    .split('\n')
    .map((row) => `\n${named(row).join(', ')}.\n\n`)
    .join('');
}

const itemOf = (_: string, parent: string, children: string): string =>
  `${parent}: ${children
    .trim()
    .split('\n')
    .map((child) => child.trim().slice(2))
    .join(', ')}\n`;

export const withoutMarkup = (document: string): string =>
  document
    .replace(/\p{Zs}/gu, ' ')
    .replace(frontMatter, '')
    .replace(/^```.*\n?/gm, '')
    .replace(/(?<![\w/])\*\*([^\s*][^\n*]*)\*\*/g, '$1')
    .replace(table, rowsOf)
    .replace(nestedList, itemOf);

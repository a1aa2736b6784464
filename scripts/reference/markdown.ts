/** Markdown for the generated pages. */

export const code = (text: string): string => `\`${text}\``;

/** A link to a heading of the same page. */
export const linkTo = (heading: string, text: string = heading): string =>
  `[${text}](#${heading
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-')})`;

export const list = (items: readonly string[]): string => items.map((item) => `- ${item}`).join('\n');

export const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n');

/** Terminal text as one line of Markdown: outside of code spans, nothing is markup. */
export const plain = (text: string): string =>
  text
    .replace(/\s+/g, ' ')
    .replace(/`[^`]*`|[<*~\\]/g, (found) => (found.length > 1 ? found : `\\${found}`))
    .trim();

/** The structure of a document. Each text stands in one block only, so a filter that removes it leaves no copy. */

export interface Block {
  /** A `row` names its columns. An `aside` is no statement of the document: a formula, a page footer, a bibliography. */
  readonly kind: 'heading' | 'paragraph' | 'item' | 'row' | 'code' | 'aside';
  /** Without markup, and not empty. An item begins with its number or typed `*`, if any. A line break is its author's. */
  readonly text: string;
  /** Of a heading: 0 for a title or subject, then 1 to 6. Of an item: its depth, from 1. */
  readonly level?: number;
}

/** `Room: Darkroom; Guests: 15`. Nothing for an empty row. */
export function rowOf(headers: readonly string[], cells: readonly string[]): Block[] {
  const named = cells.flatMap((cell, at) => (cell ? [headers[at] ? `${headers[at]}: ${cell}` : cell] : []));
  return named.length > 0 ? [{ kind: 'row', text: named.join('; ') }] : [];
}

const lineOf = ({ kind, text, level = 1 }: Block): string =>
  kind === 'item' ? `${'  '.repeat(level - 1)}${/^(?:\d+\.|\*) /.test(text) ? '' : '- '}${text}` : text;

const continues = ({ kind }: Block, previous: Block): boolean =>
  kind === previous.kind && (kind === 'item' || kind === 'row');

/** As training text. `before` is the last block of the document's earlier part. */
export function textOfBlocks(blocks: readonly Block[], before?: Block): string {
  return blocks
    .map((block, at) => {
      const previous = blocks[at - 1] ?? before;
      return `${!previous || continues(block, previous) ? '' : '\n'}${lineOf(block)}\n`;
    })
    .join('');
}

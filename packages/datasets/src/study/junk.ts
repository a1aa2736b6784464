/** Text that states nothing, and that no reader marked as an aside. */
import type { Block } from '../documents/blocks.ts';
import { hasStop } from './sentences.ts';

const address = /\b(?:https?|ftp):\/\/\S+/g;
const dotLeader = /(?:[.·…] ?){5}\s*[\divx]+(?:$|\s)/;
const citation = /^\[\d{1,3}\] .{0,400}\b(?:19|20)\d\d\b|^[↑^] |\b(?:doi:|arXiv:)\s?\d/;
const countOf = (pattern: RegExp, text: string): number => text.match(pattern)?.length ?? 0;

/** Code and drawings have more than this share of symbols. */
const symbolShareMax = 0.1;

export function isJunk(sentence: string): boolean {
  const text = sentence.replace(address, '');
  if (!/[\p{L}\p{N}]/u.test(text)) return true;
  const symbols = countOf(/[{}<>=|\\[\]\u2500-\u257f]|\w\(|\);|--(?=-)/g, text);
  return !hasStop(text) && symbols > Math.max(3, symbolShareMax * text.length);
}

export const withoutNumber = (heading: string): string =>
  heading.replace(/^(?:[A-Z]\.(?=\d))?(?:\d{1,2}\.)+\d{0,2} /, '');

/** Without asides, bibliographies and tables of contents, whose lines repeat headings. */
export function withoutJunk(blocks: readonly Block[]): Block[] {
  const headings = new Set(
    blocks.filter(({ kind }) => kind === 'heading').map(({ text }) => withoutNumber(text)),
  );
  const isEntry = (block?: Block): boolean => {
    if (!block || block.kind === 'heading') return false;
    const lines = block.text.split('\n');
    return 2 * lines.filter((line) => headings.has(withoutNumber(line))).length > lines.length;
  };
  return blocks.filter(
    ({ kind, text }, at) =>
      kind !== 'aside' &&
      !dotLeader.test(text) &&
      !citation.test(text) &&
      !(isEntry(blocks[at]) && (isEntry(blocks[at - 1]) || isEntry(blocks[at + 1]) || text.includes('\n'))),
  );
}

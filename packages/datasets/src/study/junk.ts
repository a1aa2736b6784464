/** Text that states nothing, and that no reader marked as an aside. */
import type { Block } from '@murmuration/documents';
import { hasColon, hasStop, isShort } from './sentences.ts';

const address = /\b(?:https?|ftp):\/\/\S+/g;
const dotLeader = /(?<![.·… ])(?: ?[.·…]){5,} ?(?=[\divx])/g;
const citation =
  /^\[\d{1,3}\] (?=.{0,40}(?:\p{Lu}\.|et al|, \p{Lu})).{0,400}\b(?:19|20)\d\d\b|^[↑^] |^.{0,300}\b(?:doi|arXiv): ?\d\S*$/u;
const pointers = [
  /^\(?See (?:also )?(?:Section|Chapter|Table|Figure) [\d.]+(?:, “[^”]*”\.?)?\)?$/,
  /^(?!.*\. [A-Z])(?:.{0,40}|[^,]{0,80})\b(?:as follows|like (?:this|so)|example|below|the following(?: \w+)?):$/,
  /^(?!.*\. [A-Z])(?:(?:The following|This|The|An|Here(?: is| are|['’]s)) (?:\w+ ){0,2}e|E)xamples?\b.*:$/,
  /^(?:\(continue[sd] [a-z ]+ page\) ?)+$/,
  /^(?:Table of )?Contents$/i,
  /^(?:Copyright (?:©|\([cC]\))|©) ?\d/,
];
const caption =
  /^(?:Tab(?:le|leau|la|ela|ell[ae])|Figur[ae]|Abbildung|E[xj][ae]mpl[eo]|Beispiel) [\dA-Z]{1,2}(?:[.-]\d+)?[.:] (?=.{1,120}$)/;
const countOf = (pattern: RegExp, text: string): number => text.match(pattern)?.length ?? 0;

/** Code and drawings have more than this share of symbols. */
const symbolShareMax = 0.1;

export function isJunk(sentence: string): boolean {
  const text = sentence.replace(address, '');
  if (!/[\p{L}\p{N}]/u.test(text)) return true;
  if (
    pointers.some((pointer) => pointer.test(text)) ||
    (hasColon(text) && isShort(text) && !/\. [A-Z]/.test(text))
  )
    return true;
  const symbols = countOf(/[{}<>=|\\[\]\u2500-\u257f]|\w\(|\);|--(?=-)/g, text);
  return (!hasStop(text) || text.includes('───')) && symbols > Math.max(3, symbolShareMax * text.length);
}

export const withoutNumber = (heading: string): string =>
  heading.replace(/^(?:(?:[A-Z]\.(?=\d)|\d{1,2}\.)+\d{0,2}|(?:Chapter|Appendix) \w{1,2}\.) /, '');

/**
 * Without asides, bibliographies and tables of contents, whose lines repeat headings, unlike those of a price list.
 * A numbered caption stays only as the lead-in of a table.
 */
export function withoutJunk(blocks: readonly Block[]): Block[] {
  const headings = new Set(
    blocks.filter(({ kind }) => kind === 'heading').map(({ text }) => withoutNumber(text)),
  );
  const namesSection = (line: string): boolean => {
    const [title = '', page] = line.split(dotLeader);
    return headings.has(withoutNumber(title)) || (page !== undefined && /^[\d.]+ /.test(title));
  };
  const isEntry = blocks.map(({ kind, text }) => {
    const lines = text.split('\n');
    return kind !== 'heading' && 2 * lines.filter(namesSection).length > lines.length;
  });
  let isAnnounced = false;
  return blocks.flatMap((block, at) => {
    const text = block.text.replace(dotLeader, ': ');
    if (block.kind !== 'item') isAnnounced = hasColon(text) && !/contents:$/i.test(text);
    const isListed = isEntry[at - 1] || isEntry[at + 1] || text.includes('\n') || text !== block.text;
    if (block.kind === 'aside' || citation.test(text) || (isEntry[at] && isListed && !isAnnounced)) return [];
    if (block.kind !== 'paragraph' || !caption.test(text) || hasStop(text) || hasColon(text))
      return { ...block, text };
    return blocks[at + 1]?.kind === 'row' ? { ...block, text: `${text.replace(caption, '')}:` } : [];
  });
}

/** In a web page that is largely menus, a few words that are no sentence and have no value label a button or a link. */
import type { Block } from '../documents/content/blocks.ts';
import { hasStop, isQuestion } from './sentences.ts';

const menus = { blocksMin: 20, shareMin: 1 / 3 } as const;
const labelBytesMax = 80;

function isLabel({ kind, text }: Block, next?: Block): boolean {
  if (kind !== 'paragraph' || next?.kind === 'item' || Buffer.byteLength(text) > labelBytesMax) return false;
  if (/(?:\.{3}|…)$|^\P{L}{1,4}$|^By\b[^.]*$/u.test(text)) return true;
  return isQuestion(text)
    ? next?.kind !== 'paragraph'
    : !hasStop(text) && !/[\p{N}:：@\u0e00-\u0eff]/u.test(text);
}

/** Also without the headings of menus and teasers, below which nothing remains. */
export function withoutPageLabels(blocks: readonly Block[]): readonly Block[] {
  const asides = blocks.filter(({ kind }) => kind === 'aside').length;
  if (asides < Math.max(menus.blocksMin, menus.shareMin * blocks.length)) return blocks;
  const kept: Block[] = [];
  for (const [at, block] of [...blocks.entries()].reverse()) {
    const next = kept.at(-1);
    const isEmpty =
      block.kind === 'heading' &&
      (!next || (next.kind === 'heading' && (next.level ?? 1) <= (block.level ?? 1)));
    if (block.kind !== 'aside' && !isEmpty && !isLabel(block, blocks[at + 1])) kept.push(block);
  }
  return kept.reverse();
}

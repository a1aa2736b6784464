/** Lines that would be facts in a note, but are labels in a page that is largely menus, and debris in a manual. */
import type { Block } from '@murmuration/documents';
import { hasStop, isQuestion } from './sentences.ts';

const menus = { blocksMin: 20, shareMin: 1 / 3 } as const;
const labelBytesMax = 80;
/** Paragraphs with a full stop. */
const manual = { paragraphsMin: 50, shareMin: 0.6 } as const;

function isLabel({ kind, text }: Block, next?: Block): boolean {
  if (kind !== 'paragraph' || next?.kind === 'item' || Buffer.byteLength(text) > labelBytesMax) return false;
  if (
    /(?:\.{3}|…)$|^\P{L}{1,4}$|^By\b[^.]*$|^(?:Posted|Published|Updated)\b.*\d:\d\d|\d \w+ ago$|^\| |\d (?:[Cc]omments|[Ss]hares)$/u.test(
      text,
    )
  )
    return true;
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

/** Where nearly all paragraphs are sentences, one with neither a capital nor a full stop is part of a listing. */
export function withoutDebris(blocks: readonly Block[]): readonly Block[] {
  const paragraphs = blocks.filter(({ kind }) => kind === 'paragraph');
  const whole = paragraphs.filter(({ text }) => hasStop(text)).length;
  if (whole < Math.max(manual.paragraphsMin, manual.shareMin * paragraphs.length)) return blocks;
  const isListing = (text: string): boolean =>
    /^[a-z#/:$.{}[<-]/.test(text) &&
    /[/_=;{}$\\]|\s--?\w/.test(text) &&
    !/[\p{L})][.!?:]["')]?(?:\s|$)|(?: \p{L}+){5}/u.test(text);
  return blocks.filter(
    ({ kind, text }, at) =>
      kind !== 'paragraph' ||
      blocks[at + 1]?.kind === 'item' ||
      isQuestion(blocks[at - 1]?.text ?? '') ||
      !isListing(text),
  );
}

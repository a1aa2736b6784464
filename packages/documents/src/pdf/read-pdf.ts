/**
 * A PDF has no paragraphs, only glyphs at places. pdf.js decodes a page, and `drawPage` records its glyphs and shapes.
 * The visible glyphs form runs, and those form lines and table rows. The lines of all pages form the blocks.
 */
import type { Block } from '../content/blocks.ts';
import { withActualText } from './actual-text.ts';
import { blocksOfPages } from './blocks-of-pages.ts';
import { drawPage } from './draw-page.ts';
import type { Box } from './geometry.ts';
import { type Line, linesOf } from './lines.ts';
import { pagesOf } from './open-pdf.ts';
import { releasedTextOf } from './released-text.ts';
import { runsOf } from './runs.ts';
import { isGarbled } from './scripts.ts';
import { visibleGlyphs } from './visible-glyphs.ts';

export interface PdfRequest {
  readonly bytes: Uint8Array;
  readonly keepsHidden: boolean;
  readonly needsIdentity: boolean;
}

export interface PdfContent {
  readonly blocks: readonly Block[];
  readonly hidden: readonly { readonly what: string; readonly page: number }[];
  /** Their fonts do not map glyphs to letters, so only `keepsHidden` keeps them among the blocks. */
  readonly garbledPages: readonly number[];
  readonly identity: string;
}

/** Calls `onPage` with the number of each page that is done. */
export async function readPdf(
  { bytes, keepsHidden, needsIdentity }: PdfRequest,
  onPage: (page: number) => void,
): Promise<PdfContent> {
  const released: string[] = [];
  if (needsIdentity) for await (const text of releasedTextOf(bytes.slice())) onPage(released.push(text));
  onPage(0);
  const pages: Line[][] = [];
  const hidden: PdfContent['hidden'][number][] = [];
  for await (const [page, layers] of pagesOf(withActualText(bytes))) {
    const found = new Set<string>();
    const glyphs = visibleGlyphs(await drawPage(page, layers), page.view as unknown as Box, (what) => {
      found.add(what);
      return !keepsHidden;
    });
    for (const what of found) hidden.push({ what, page: page.pageNumber });
    onPage(pages.push(linesOf(runsOf(glyphs))));
  }
  const garbledPages = pages.flatMap((lines, at) =>
    isGarbled(lines.map(({ text }) => text).join(' ')) ? [at + 1] : [],
  );
  if (!keepsHidden) for (const page of garbledPages) pages[page - 1] = [];
  return { blocks: blocksOfPages(pages), hidden, garbledPages, identity: released.join('') };
}

import { pdfPagesKept, pdfPagesMax } from '../../defaults.ts';
import { LeftOut } from '../../errors.ts';
import { cmapFolder } from './cmaps.ts';

const joined = (text: string): string => text.replace(/(\p{Ll})-\n(?=\p{Ll})/gu, '$1');

/** The lines of a file, page by page. Words that a line break cuts are joined again, also over the end of a page. */
export async function* pagesOfPdf(bytes: Uint8Array): AsyncGenerator<string> {
  const { getDocumentProxy } = await import('unpdf');
  const document = await getDocumentProxy(bytes, {
    verbosity: 0,
    cMapUrl: `${cmapFolder()}/`,
    cMapPacked: true,
    // unpdf changes these where it finds pdfjs-dist, so a clone would differ from the installed package.
    useSystemFonts: true,
    standardFontDataUrl: undefined,
    wasmUrl: undefined,
  });
  try {
    if (document.numPages > pdfPagesMax) throw new LeftOut(`more than ${pdfPagesMax} pages`);
    let lastLine = '';
    for (let number = 1; number <= document.numPages; number++) {
      const page = await document.getPage(number);
      const { items } = await page.getTextContent();
      const lines = items.map((item) => ('str' in item ? item.str + (item.hasEOL ? '\n' : '') : '')).join('');
      page.cleanup();
      if (number % pdfPagesKept === 0) await document.cleanup();
      const text = joined(`${lastLine}${lines}\n`);
      const end = text.trimEnd().lastIndexOf('\n') + 1;
      lastLine = text.slice(end);
      yield text.slice(0, end);
    }
    yield lastLine;
  } finally {
    await document.loadingTask.destroy();
  }
}

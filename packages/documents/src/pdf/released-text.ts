import { pagesOf } from './open-pdf.ts';

/** The text by which privacy budgets recognize a PDF, page by page. Its letters must never change. */
export async function* releasedTextOf(bytes: Uint8Array): AsyncGenerator<string> {
  let lastLine = '';
  for await (const [page] of pagesOf(bytes)) {
    const { items } = await page.getTextContent();
    const lines = items.map((item) => ('str' in item ? item.str + (item.hasEOL ? '\n' : '') : '')).join('');
    const text = `${lastLine}${lines}\n`.replace(/(\p{Ll})-\n(?=\p{Ll})/gu, '$1');
    const end = text.trimEnd().lastIndexOf('\n') + 1;
    lastLine = text.slice(end);
    yield text.slice(0, end);
  }
  yield lastLine;
}

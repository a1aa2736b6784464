import { getDocumentProxy } from 'unpdf';
import { pdfPagesKept, pdfPagesMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import { cmapFolder } from './cmaps.ts';

type PdfDocument = Awaited<ReturnType<typeof getDocumentProxy>>;
export type PdfPage = Awaited<ReturnType<PdfDocument['getPage']>>;
export type Layers = Awaited<ReturnType<PdfDocument['getOptionalContentConfig']>>;

/** Takes the bytes over. Images are not decoded. */
export async function* pagesOf(bytes: Uint8Array): AsyncGenerator<[PdfPage, Layers]> {
  const document = await getDocumentProxy(bytes, {
    verbosity: 0,
    cMapUrl: `${cmapFolder()}/`,
    cMapPacked: true,
    maxImageSize: 0,
    fontExtraProperties: true,
    // unpdf changes these where it finds pdfjs-dist, so a clone would differ from the installed package.
    useSystemFonts: true,
    standardFontDataUrl: undefined,
    wasmUrl: undefined,
  });
  try {
    if (document.numPages > pdfPagesMax) throw new LeftOut(`more than ${pdfPagesMax} pages`);
    const layers = await document.getOptionalContentConfig();
    for (let number = 1; number <= document.numPages; number++) {
      const page = await document.getPage(number);
      yield [page, layers];
      page.cleanup();
      if (number % pdfPagesKept === 0) await document.cleanup();
    }
  } finally {
    await document.loadingTask.destroy();
  }
}

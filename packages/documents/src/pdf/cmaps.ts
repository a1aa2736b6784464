/** Adobe's predefined CMaps, without which pdf.js drops Chinese, Japanese and Korean text of fonts that name one. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The installed package has a copy beside its code; a clone has those of pdf.js. */
export function cmapFolder(): string {
  const shipped = fileURLToPath(new URL('cmaps', import.meta.url));
  return existsSync(shipped)
    ? shipped
    : fileURLToPath(new URL('cmaps', import.meta.resolve('pdfjs-dist/package.json')));
}

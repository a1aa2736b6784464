import { documentBytesMax } from '../../defaults.ts';
import { LeftOut } from '../../errors.ts';
import { PdfThread } from '../pdf/pdf-thread.ts';
import type { Format } from './format.ts';
import { tidyLines } from './tidy-lines.ts';

const thread = new PdfThread();

export const pdf: Format = {
  name: 'PDF',
  matches: ({ head }) => head.subarray(0, 1_024).includes('%PDF-'),
  async *read(file) {
    async function* pages(): AsyncGenerator<Buffer> {
      for await (const text of thread.read(await file.whole(documentBytesMax))) yield Buffer.from(text);
    }
    let hasText = false;
    for await (const bytes of tidyLines(pages(), false)) {
      hasText = true;
      yield { bytes, isContinued: true };
    }
    if (!hasText) throw new LeftOut('scanned pages without text: run OCR first');
  },
};

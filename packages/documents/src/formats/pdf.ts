import { textOfBlocks } from '../content/blocks.ts';
import { documentBytesMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import { PdfThread } from '../pdf/pdf-thread.ts';
import type { Format } from './format.ts';

const thread = new PdfThread();

const garbled = 'a font does not map its glyphs to letters. Use the original document, or run OCR';

export const pdf: Format = {
  name: 'PDF',
  matches: ({ head }) => head.subarray(0, 1_024).includes('%PDF-'),
  async *read(file, { findings, units, signal }) {
    const bytes = await file.whole(documentBytesMax);
    const request = { bytes, keepsHidden: findings.isIncluded, needsIdentity: units !== undefined };
    const { blocks, hidden, garbledPages, identity } = await thread.read(request, signal);
    for (const { what, page } of hidden) findings.leavesOut(what, `page ${page}`);
    for (const page of garbledPages) findings.leavesOut('garbled text', `page ${page}`);
    if (garbledPages.length > 0) {
      if (blocks.length === 0) throw new LeftOut(`only garbled text: ${garbled}`);
      findings.warnings.add(`garbled text: ${garbled}.`);
    }
    if (blocks.length === 0)
      throw new LeftOut(hidden.length > 0 ? 'only hidden text' : 'scanned pages without text: run OCR first');
    yield { bytes: Buffer.from(textOfBlocks(blocks)), blocks, ...(/\S/.test(identity) && { identity }) };
  },
};

/** The thread that reads PDF files, one after another, and tells the text of each page as soon as it has it. */
import { parentPort } from 'node:worker_threads';
import { LeftOut } from '../../errors.ts';
import { pagesOfPdf } from './pages-of-pdf.ts';
import type { PdfAnswer } from './pdf-thread.ts';

const say = (answer: PdfAnswer): void => parentPort?.postMessage(answer);

parentPort?.on('message', async (bytes: Uint8Array) => {
  try {
    for await (const text of pagesOfPdf(bytes)) say({ kind: 'page', text });
    say({ kind: 'end' });
  } catch (error) {
    const { name, message } = error as Error;
    if (error instanceof LeftOut) say({ kind: 'left-out', reason: message });
    else if (name === 'PasswordException') say({ kind: 'left-out', reason: 'password-protected' });
    else say({ kind: 'damaged', message });
  }
});

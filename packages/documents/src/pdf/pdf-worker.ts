/** The thread that reads PDF files, one after another, and reports each page that is done. */
import { parentPort } from 'node:worker_threads';
import { LeftOut } from '../errors.ts';
import type { PdfAnswer } from './pdf-thread.ts';
import { type PdfRequest, readPdf } from './read-pdf.ts';

const say = (answer: PdfAnswer): void => parentPort?.postMessage(answer);

parentPort?.on('message', async (request: PdfRequest) => {
  try {
    say({ kind: 'end', content: await readPdf(request, (page) => say({ kind: 'page', page })) });
  } catch (error) {
    const { name, message } = error as Error;
    if (error instanceof LeftOut) say({ kind: 'left-out', reason: message });
    else if (name === 'PasswordException') say({ kind: 'left-out', reason: 'password-protected' });
    else say({ kind: 'damaged', message });
  }
});

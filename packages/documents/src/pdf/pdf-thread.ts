/**
 * PDF files are read in a thread of their own: a page may be made to be drawn for ever, and only a thread that is ended
 * stops. A thread reads one file after another, and ends when it has had nothing to do for a while.
 */
import { on } from 'node:events';
import { Worker } from 'node:worker_threads';
import { MiB, second } from '@murmuration/base';
import { startWatchdog, type Watchdog } from '@murmuration/system';
import { pdfIdleMs, pdfMemoryMaxBytes, pdfPageTimeMaxMs } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import type { PdfContent, PdfRequest } from './read-pdf.ts';

/** What a thread says of a file. */
export type PdfAnswer =
  | { readonly kind: 'page'; readonly page: number }
  | { readonly kind: 'end'; readonly content: PdfContent }
  | { readonly kind: 'left-out'; readonly reason: string }
  | { readonly kind: 'damaged'; readonly message: string };

function startWorker(): Worker {
  const name = import.meta.url.endsWith('.ts') ? './pdf-worker.ts' : './pdf-worker.js';
  const worker = new Worker(new URL(name, import.meta.url), {
    resourceLimits: { maxOldGenerationSizeMb: pdfMemoryMaxBytes / MiB },
  });
  // Without a listener, an error would end the process; whoever waits for the worker hears of it.
  return worker.on('error', () => undefined);
}

/** One file in the hands of a worker, which is ended where no page is done for too long. */
class Request {
  readonly #worker: Worker;
  readonly #timer: Watchdog;
  #pages = 0;
  #isLate = false;
  /** Whether the worker has said all there is to say of the file. */
  isDone = false;

  constructor(worker: Worker) {
    this.#worker = worker;
    this.#timer = startWatchdog(pdfPageTimeMaxMs, () => {
      this.#isLate = true;
      void worker.terminate();
    });
  }

  /** Throws `LeftOut`, and the library's errors for damaged files. */
  async read(request: PdfRequest, signal: AbortSignal | undefined): Promise<PdfContent> {
    const bytes = Uint8Array.from(request.bytes);
    this.#worker.postMessage({ ...request, bytes }, [bytes.buffer]);
    try {
      const answers = on(this.#worker, 'message', { close: ['exit'], signal }) as AsyncIterable<[PdfAnswer]>;
      for await (const [answer] of answers) {
        this.isDone = answer.kind !== 'page';
        if (answer.kind === 'end') return answer.content;
        if (answer.kind === 'left-out') throw new LeftOut(answer.reason);
        if (answer.kind === 'damaged') throw new Error(answer.message);
        this.#pages = answer.page;
        this.#timer.refresh();
      }
      throw this.#isLate
        ? new LeftOut(`page ${this.#pages + 1} takes more than ${pdfPageTimeMaxMs / second} s to read`)
        : new Error('the PDF reader thread exited');
    } catch (error) {
      signal?.throwIfAborted();
      const { code } = error as NodeJS.ErrnoException;
      throw code === 'ERR_WORKER_OUT_OF_MEMORY' ? new LeftOut('needs too much memory') : error;
    } finally {
      this.#timer.stop();
    }
  }
}

export class PdfThread {
  #idle: Worker | undefined;
  #timer: NodeJS.Timeout | undefined;

  /** Throws as `Request` does. */
  async read(file: PdfRequest, signal?: AbortSignal): Promise<PdfContent> {
    clearTimeout(this.#timer);
    const worker = this.#idle ?? startWorker();
    this.#idle = undefined;
    worker.ref();
    const request = new Request(worker);
    try {
      return await request.read(file, signal);
    } finally {
      if (request.isDone) this.#rest(worker);
      else void worker.terminate();
    }
  }

  /** One worker waits for the next file, without keeping the process alive. */
  #rest(worker: Worker): void {
    if (this.#idle) void this.#idle.terminate();
    this.#idle = worker;
    worker.unref();
    this.#timer = setTimeout(() => {
      this.#idle = undefined;
      void worker.terminate();
    }, pdfIdleMs).unref();
  }
}

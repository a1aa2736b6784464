/**
 * PDF files are read in a thread of their own: a page may be made to be drawn for ever, and only a thread that is ended
 * stops. A thread reads one file after another, and ends when it has had nothing to do for a while.
 */
import { on } from 'node:events';
import { Worker } from 'node:worker_threads';
import { MiB, second } from '@murmuration/base';
import { pdfIdleMs, pdfMemoryMaxBytes, pdfPageTimeMaxMs } from '../../defaults.ts';
import { LeftOut } from '../../errors.ts';

/** What a thread says of a file. */
export type PdfAnswer =
  | { readonly kind: 'page'; readonly text: string }
  | { readonly kind: 'end' }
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
  readonly #timer: NodeJS.Timeout;
  #pages = 0;
  #isLate = false;
  /** Whether the worker has said all there is to say of the file. */
  isDone = false;

  constructor(worker: Worker) {
    this.#worker = worker;
    this.#timer = setTimeout(() => {
      this.#isLate = true;
      void worker.terminate();
    }, pdfPageTimeMaxMs);
  }

  /** Throws `LeftOut`, and the library's errors for damaged files. */
  async *pages(bytes: Buffer): AsyncGenerator<string> {
    const answers = on(this.#worker, 'message', { close: ['exit'] }) as AsyncIterable<[PdfAnswer]>;
    this.#worker.on('message', this.#note);
    const copy = Uint8Array.from(bytes);
    this.#worker.postMessage(copy, [copy.buffer]);
    try {
      for await (const [answer] of answers) {
        if (answer.kind === 'end') return;
        if (answer.kind === 'left-out') throw new LeftOut(answer.reason);
        if (answer.kind === 'damaged') throw new Error(answer.message);
        yield answer.text;
      }
      throw this.#isLate
        ? new LeftOut(`page ${this.#pages + 1} takes more than ${pdfPageTimeMaxMs / second} s to read`)
        : new Error('the PDF reader thread exited');
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      throw code === 'ERR_WORKER_OUT_OF_MEMORY' ? new LeftOut('needs too much memory') : error;
    } finally {
      clearTimeout(this.#timer);
      this.#worker.off('message', this.#note);
    }
  }

  /** At once, also while whoever takes the pages is busy with another one. */
  readonly #note = ({ kind }: PdfAnswer): void => {
    if (kind === 'page') this.#pages++;
    else this.isDone = true;
    if (this.isDone) clearTimeout(this.#timer);
    else this.#timer.refresh();
  };
}

export class PdfThread {
  #idle: Worker | undefined;
  #timer: NodeJS.Timeout | undefined;

  /** The text of a file, page by page. Throws as `Request` does. */
  async *read(bytes: Buffer): AsyncGenerator<string> {
    clearTimeout(this.#timer);
    const worker = this.#idle ?? startWorker();
    this.#idle = undefined;
    worker.ref();
    const request = new Request(worker);
    try {
      yield* request.pages(bytes);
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

/** PyTorch in a process of its own: `pytorch.py`, a line of JSON in and one out. */
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface, type Interface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const script = fileURLToPath(new URL('./pytorch.py', import.meta.url));

export class PyTorch {
  readonly #child: ChildProcess;
  readonly #lines: AsyncIterator<string>;
  readonly #reader: Interface;

  constructor() {
    this.#child = spawn('python3', [script], { stdio: ['pipe', 'pipe', 'ignore'] });
    this.#child.on('error', () => undefined);
    this.#child.stdin?.on('error', () => undefined);
    this.#reader = createInterface({ input: this.#child.stdout as NodeJS.ReadableStream });
    this.#lines = this.#reader[Symbol.asyncIterator]();
  }

  async #ask(request: object): Promise<Record<string, unknown> | undefined> {
    this.#child.stdin?.write(`${JSON.stringify(request)}\n`);
    const { done, value } = await this.#lines.next();
    return done ? undefined : (JSON.parse(value) as Record<string, unknown>);
  }

  /** Builds a model; false when there is no PyTorch. */
  async build(settings: object, threads: number): Promise<boolean> {
    return (await this.#ask({ ...settings, threads })) !== undefined;
  }

  /** Mean milliseconds of so many steps; undefined when the process has ended. */
  async train(steps: number): Promise<number | undefined> {
    const answer = await this.#ask({ steps });
    const times = answer?.ms as readonly number[] | undefined;
    return times && times.reduce((sum, ms) => sum + ms, 0) / times.length;
  }

  close(): void {
    this.#child.stdin?.end();
    this.#reader.close();
    this.#child.kill();
  }
}

import perfHooks from 'node:perf_hooks';
import timers from 'node:timers/promises';
import { currentProcess, type Process } from './process.ts';
import type { SystemCalls } from './system-calls.ts';

const epochMs = Date.UTC(2030, 0, 1, 12);
const timedOut = new DOMException('The operation was aborted due to timeout', 'TimeoutError');

class Timer {
  readonly #start: () => void;
  #work: (() => void) | undefined;
  #starts = 0;

  constructor(process: Process, work: () => void, delayMs: number, repeats: boolean) {
    this.#work = work;
    this.#start = () => {
      const start = ++this.#starts;
      process.after(delayMs, () => {
        if (start !== this.#starts || !this.#work) return;
        if (repeats) this.#start();
        this.#work();
      });
    };
    this.#start();
  }

  refresh(): this {
    this.#start();
    return this;
  }

  close(): void {
    this.#work = undefined;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

/** As Node rounds it, but never early. */
const delayOf = (ms: number): number => (ms >= 1 && ms < 2 ** 31 ? Math.ceil(ms) : 1);

export function simulateTimers(calls: SystemCalls): void {
  for (const name of ['setTimeout', 'setInterval'])
    calls.replace(
      globalThis,
      name,
      (caller) =>
        (work, ms, ...inputs) =>
          new Timer(caller, () => work(...inputs), delayOf(ms), name === 'setInterval'),
    );
  calls.replace(
    globalThis,
    'setImmediate',
    (caller) =>
      (work, ...inputs) =>
        new Timer(caller, () => work(...inputs), 0, false),
  );
  for (const name of ['clearTimeout', 'clearInterval', 'clearImmediate'])
    calls.replace(
      globalThis,
      name,
      (_, real) => (timer) => (timer instanceof Timer ? timer.close() : real(timer)),
    );
  calls.replace(timers, 'setImmediate', () => () => new Promise((resolve) => setImmediate(resolve)));
  calls.replace(
    timers,
    'setTimeout',
    () => (ms, value) => new Promise((resolve) => setTimeout(resolve, ms, value)),
  );
  calls.replace(AbortSignal, 'timeout', (caller) => (ms) => {
    const controller = new AbortController();
    caller.after(delayOf(ms), () => controller.abort(timedOut));
    return controller.signal;
  });
  calls.replace(
    performance,
    'now',
    ({ machine }) =>
      () =>
        machine.uptimeMs + 1,
  );
  calls.replaceValue(performance, 'timeOrigin', () => epochMs - 1);
  calls.replace(
    perfHooks,
    'monitorEventLoopDelay',
    () => () => Object.assign(perfHooks.createHistogram(), { enable: () => true, disable: () => true }),
  );
  calls.replace(
    Date,
    'now',
    ({ machine }) =>
      () =>
        epochMs + machine.world.timeline.nowMs,
  );
  const construct = (real: DateConstructor, inputs: unknown[]): Date =>
    Reflect.construct(real, inputs.length === 0 && currentProcess() ? [Date.now()] : inputs);
  calls.define(globalThis, 'Date', { value: new Proxy(Date, { construct }), writable: true });
}

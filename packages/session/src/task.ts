/**
 * Asynchronous operations without native promises, whose callbacks cannot run inside a synchronous simulation. A task
 * is a generator: `yield* wait(x)` is its `await x`, and a runner is its microtask queue. A task runs until it yields,
 * and is never resumed while another one runs. So a port may call back at any time, also inside `then`, without
 * re-entering anything or growing the stack.
 */

/** The part of a promise that tasks use. An implementation calls one of the two callbacks, at most once. */
export interface Pending<Value> {
  then(onValue: (value: Value) => void, onError: (error: unknown) => void): unknown;
}

/** Yields what it waits for, or nothing to let other ready tasks run first. */
export type Task<Value = void> = Generator<Pending<unknown> | undefined, Value, unknown>;

export function* wait<Value>(pending: Pending<Value>): Task<Value> {
  return (yield pending) as Value;
}

/** A `Pending` that calls back synchronously: in `resolve`, or in `then` if that comes later. It has one consumer. */
export class Deferred<Value = void> implements Pending<Value> {
  #outcome: { readonly value: Value } | { readonly error: unknown } | undefined;
  #onValue: ((value: Value) => void) | undefined;
  #onError: ((error: unknown) => void) | undefined;

  resolve(value: Value): void {
    if (this.#outcome) return;
    this.#outcome = { value };
    this.#onValue?.(value);
  }

  reject(error: unknown): void {
    if (this.#outcome) return;
    this.#outcome = { error };
    this.#onError?.(error);
  }

  // biome-ignore lint/suspicious/noThenProperty: it is a thenable on purpose
  then(onValue: (value: Value) => void, onError: (error: unknown) => void): void {
    this.#onValue = onValue;
    this.#onError = onError;
    if (!this.#outcome) return;
    if ('value' in this.#outcome) onValue(this.#outcome.value);
    else onError(this.#outcome.error);
  }
}

export class Runner {
  /** Receives what a spawned task throws. */
  readonly onFailure: (error: unknown) => void;
  readonly #ready: (() => void)[] = [];
  #isRunning = false;
  #isKilled = false;

  constructor(onFailure: (error: unknown) => void) {
    this.onFailure = onFailure;
  }

  /** Runs a task up to its first `yield` at once, like the call of an `async` function whose result nobody awaits. */
  spawn(task: Task): void {
    this.#start(task, () => undefined, this.onFailure);
  }

  /** Like `spawn`, but the caller receives the result or the error. */
  run<Value>(task: Task<Value>): Pending<Value> {
    const result = new Deferred<Value>();
    this.#start(
      task,
      (value) => result.resolve(value),
      (error) => result.reject(error),
    );
    return result;
  }

  /** No task is started or resumed any more, and no `finally` runs: as if the process had been killed. */
  kill(): void {
    this.#isKilled = true;
  }

  #start<Value>(task: Task<Value>, onValue: (value: Value) => void, onError: (error: unknown) => void): void {
    let input: unknown;
    let hasFailed = false;
    const resume = (value: unknown, isError = false): void => {
      input = value;
      hasFailed = isError;
      this.#schedule(step);
    };
    const fail = (error: unknown): void => resume(error, true);
    const step = (): void => {
      if (this.#isKilled) return;
      let next: ReturnType<Task<Value>['next']>;
      try {
        next = hasFailed ? task.throw(input) : task.next(input);
      } catch (error) {
        onError(error);
        return;
      }
      if (next.done) onValue(next.value);
      else if (next.value) next.value.then(resume, fail);
      else resume(undefined);
    };
    if (this.#isRunning) step();
    else this.#schedule(step);
  }

  #schedule(step: () => void): void {
    this.#ready.push(step);
    if (this.#isRunning) return;
    this.#isRunning = true;
    try {
      for (let next = this.#ready.shift(); next; next = this.#ready.shift()) next();
    } finally {
      this.#isRunning = false;
    }
  }
}

import { syncBuiltinESMExports } from 'node:module';
import { currentProcess, type Process } from './process.ts';

// biome-ignore lint/suspicious/noExplicitAny: Node's functions have too many overloads to repeat.
export type Untyped = any;
type Call = (...inputs: Untyped[]) => Untyped;

/** The members of Node's API that behave differently in a simulated process. Other code gets the real ones. */
export class SystemCalls {
  readonly #undo: (() => void)[] = [];

  /** `simulated` receives the calling process, the real function, and the object that it is called on. */
  replace(
    owner: Untyped,
    name: string,
    simulated: (caller: Process, real: Call, self: Untyped) => Call,
  ): void {
    const real = owner[name];
    const value = new Proxy(real, {
      apply(_, self, inputs) {
        const caller = currentProcess();
        return caller ? simulated(caller, real.bind(self), self)(...inputs) : real.apply(self, inputs);
      },
    });
    this.define(owner, name, { value, writable: true });
  }

  replaceValue(owner: Untyped, name: string, simulated: (caller: Process) => unknown): void {
    const real = owner[name];
    this.define(owner, name, {
      get() {
        const caller = currentProcess();
        return caller ? simulated(caller) : real;
      },
    });
  }

  define(owner: Untyped, name: string, descriptor: PropertyDescriptor): void {
    const before = Object.getOwnPropertyDescriptor(owner, name);
    Object.defineProperty(owner, name, { configurable: true, ...descriptor });
    this.#undo.push(() => (before ? Object.defineProperty(owner, name, before) : delete owner[name]));
  }

  restore(): void {
    for (const undo of this.#undo.toReversed()) undo();
    syncBuiltinESMExports();
  }
}

import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { EventEmitter } from 'node:events';
import type { Machine } from './machine.ts';

const running = new AsyncLocalStorage<Process>();

/** The simulated process whose code is running, if any. */
export const currentProcess = (): Process | undefined => running.getStore();

export const outsideProcesses = <Result>(work: () => Result): Result => running.exit(work);

/** Code runs only in events of a process. So a killed one stops where it is, and no `finally` of it runs. */
export class Process {
  readonly machine: Machine;
  readonly pid: number;
  readonly env: NodeJS.ProcessEnv;
  /** What the system closes at its end: files, databases, sockets, children. */
  readonly resources = new Map<unknown, () => void>();
  readonly signals = new EventEmitter();
  /** Its working directory. Without one, it has that of the process that ran last. */
  folder: string | undefined;
  /** An exit code or a signal. */
  end: number | string | undefined;

  constructor(machine: Machine, pid: number) {
    this.machine = machine;
    this.pid = pid;
    this.env = { ...machine.env };
  }

  /** An event from outside. It waits while the machine sleeps. */
  deliver(delayMs: number, work: () => void): void {
    const { world } = this.machine;
    const attempt = (): void => {
      if (this.end !== undefined) return;
      try {
        if (this.folder && this.folder !== process.cwd()) process.chdir(this.folder);
        if (this.machine.isAsleep) this.machine.onWake(attempt);
        else running.run(this, work);
      } catch (error) {
        world.fail(error);
      }
    };
    world.timeline.after(delayMs, attempt);
  }

  /** A timer in the caller's asynchronous context. It stands still while the machine sleeps. */
  after(delayMs: number, work: () => void): void {
    const dueMs = this.machine.uptimeMs + delayMs;
    const context = new AsyncResource('timer');
    const attempt = (): void => {
      const leftMs = dueMs - this.machine.uptimeMs;
      if (leftMs > 0) this.deliver(leftMs, attempt);
      else context.runInAsyncScope(work);
    };
    this.deliver(delayMs, attempt);
  }

  /** Settles in an event of its own, so that the caller never acts in the midst of one. Never, if the process is killed. */
  run<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    return new Promise<Result>((resolve) => this.deliver(0, () => resolve((async () => work())()))).finally(
      () => this.machine.world.wait(0),
    );
  }

  /** Kills it, unless it handles the signal. */
  signal(name = 'SIGTERM'): void {
    if (this.signals.listenerCount(name) === 0) this.kill(name);
    else this.deliver(0, () => this.signals.emit(name, name));
  }

  kill(end: number | string = 'SIGKILL'): void {
    if (this.end !== undefined) return;
    this.end = end;
    this.machine.processes.delete(this.pid);
    running.run(this, () => {
      for (const close of this.resources.values()) close();
    });
    this.resources.clear();
  }
}

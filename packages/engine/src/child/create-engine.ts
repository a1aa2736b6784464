/**
 * The parent's side. `createEngine` forks the child and waits until it has read the graph and the data. Every method
 * of the engine is one request; its answer settles the promise. Whatever ends the child first (a signal, a crash of
 * native code, `close`) settles all of them. The child runs graphs that others made, so it is ended when it takes too
 * much memory, and never outlives its parent's orderly end.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EngineError, toEngineError } from '@murmuration/base';
import {
  diskError,
  flushFile,
  machineMemory,
  memoryShareMax,
  startWatchdog,
  type Watchdog,
  watcherOf,
  watchMemory,
} from '@murmuration/system';
import type { DeviceChoice } from '@murmuration/training';
import { childSettings, cleanUpTrainer, errorTailBytes, loadRuntime } from '@murmuration/training';
import { callsMax, closeSilenceMs } from '../defaults.ts';
import type { EngineInit, FullEngine } from '../engine.ts';
import {
  type ChildInit,
  callNeeds,
  type EngineCall,
  type EngineCalls,
  type Request,
  type Response,
} from '../process/messages.ts';
import { leaveDevice, startOnDevice } from './start-on-device.ts';

interface Waiting {
  resolve(value: unknown): void;
  reject(error: EngineError): void;
}

class EngineProcess {
  readonly #child: ChildProcess;
  readonly #init: ProcessInit;
  #device: DeviceChoice;
  readonly #waiting = new Map<number, Waiting>();
  readonly #exited: Promise<void>;
  #nextId = 1;
  #ready: Waiting | undefined;
  #ended: EngineError | undefined;
  #closing: Promise<void> | undefined;
  #silence: Watchdog | undefined;
  #deviceDeadline: Watchdog | undefined;
  #deviceFailure: string | undefined;
  #errorTail = '';

  constructor(init: ProcessInit, device: DeviceChoice) {
    this.#init = init;
    this.#device = device;
    const entry = new URL(import.meta.url.endsWith('.ts') ? './child.ts' : './child.js', import.meta.url);
    this.#child = fork(fileURLToPath(entry), [], {
      serialization: 'advanced',
      ...childSettings(),
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    });
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#errorTail = (this.#errorTail + text).slice(-errorTailBytes);
    });
    this.#child.on('message', (message) => this.#receive(message as Response));
    const kill = (): void => {
      this.#child.kill('SIGKILL');
      if (init.trainer) cleanUpTrainer(init.directory);
    };
    process.once('exit', kill);
    const watch = watchMemory(this.#child, init.memoryMaxBytes ?? memoryShareMax * machineMemory().bytes);
    this.#exited = new Promise((resolve) => {
      const end = (reason: string, clean = false) => {
        process.off('exit', kill);
        watch.stop();
        if (init.trainer) cleanUpTrainer(init.directory);
        this.#end(watch.exceeded ?? reason, clean, watch.exceeded !== undefined);
        resolve();
      };
      this.#child.once('close', (exitCode, signal) => end(signal ?? `exit code ${exitCode}`, exitCode === 0));
      this.#child.on('error', (error) => {
        if (this.#child.pid === undefined) end(error.message);
      });
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  get device(): DeviceChoice {
    return this.#device;
  }

  /** Sends the init and waits for the child's `ready`. */
  async start(): Promise<void> {
    const { signal, onReading, onProgress, onTrouble, onCheckpointPlan, onSaving, onExit, ...init } =
      this.#init;
    const kill = (): void => void this.#child.kill('SIGKILL');
    signal?.addEventListener('abort', kill);
    try {
      await new Promise<unknown>((resolve, reject) => {
        this.#ready = { resolve, reject };
        if (signal?.aborted) kill();
        const found = watcherOf(init.directory);
        const watcher = found && (found.folder === undefined ? 'command' : 'peer');
        this.#send({ kind: 'init', init: { ...init, watcher, device: this.#device } satisfies ChildInit });
      });
    } finally {
      signal?.removeEventListener('abort', kill);
    }
  }

  call(call: EngineCall, parameters: readonly unknown[]): Promise<unknown> {
    if (this.#ended) return Promise.reject(this.#ended);
    if (this.#closing)
      return Promise.reject(new EngineError(`${call}: the engine is closed`, { code: 'closed', call }));
    if (this.#waiting.size >= callsMax)
      return Promise.reject(
        new EngineError(`${call}: ${callsMax} calls already wait for an answer`, {
          code: 'too-many-calls',
          call,
        }),
      );
    const id = this.#nextId++;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      this.#send({ kind: 'call', id, call, parameters });
    });
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    if (this.#ended) return;
    const saved = this.call('close', []);
    this.#silence = startWatchdog(closeSilenceMs, () => this.#child.kill('SIGKILL'));
    const failure = await saved.then(
      () => undefined,
      (error: EngineError) => error,
    );
    await this.#exited;
    this.#silence.stop();
    if (failure) throw failure;
  }

  #send(request: Request): void {
    if (!this.#child.connected) return;
    this.#child.send(request, () => {
      // A failed send is followed by the child's end, which settles the call.
    });
  }

  #receive(response: Response): void {
    switch (response.kind) {
      case 'ready':
        this.#device = response.device;
        this.#ready?.resolve(undefined);
        this.#ready = undefined;
        return;
      case 'failed':
        this.#ready?.reject(toEngineError(response.error));
        this.#ready = undefined;
        return;
      case 'device-call':
        this.#awaitDevice(response.timeoutMs);
        return;
      case 'device-failed':
        this.#deviceFailure = response.cause;
        return;
      case 'reading':
        this.#init.onReading?.(response.progress);
        return;
      case 'progress':
        this.#init.onProgress?.(response.progress);
        return;
      case 'trouble':
        this.#init.onTrouble?.(response.trouble);
        return;
      case 'checkpoint-plan':
        this.#init.onCheckpointPlan?.(response.plan);
        return;
      case 'held':
        this.#noteHeld(response.path);
        return;
      case 'saving':
        this.#silence?.refresh();
        this.#init.onSaving?.(response.progress);
        return;
      case 'value':
        if (response.unflushed === undefined) this.#take(response.id)?.resolve(response.value);
        else void this.#flush(response.unflushed, response.id, response.value);
        return;
      case 'error':
        this.#take(response.id)?.reject(toEngineError(response.error));
        return;
      default:
        response satisfies never;
    }
  }

  #awaitDevice(timeoutMs: number | undefined): void {
    this.#deviceDeadline?.stop();
    if (timeoutMs === undefined || this.#ended) return;
    // Does not wait for the child's end: a process that hangs in a driver may outlast SIGKILL.
    this.#deviceDeadline = startWatchdog(timeoutMs, () => {
      this.#child.kill('SIGKILL');
      this.#deviceFailure = `its driver timed out after ${Math.round(timeoutMs / 1_000)} s`;
      this.#end('SIGKILL', false, false);
    });
  }

  /** A stopping peer still waits for its checkpoint; a command may give up. */
  #noteHeld(path: string): void {
    const watcher = watcherOf(this.#init.directory);
    this.#silence?.refresh();
    if (watcher?.onHeld(path) !== false || watcher.folder !== undefined) return;
    this.#errorTail = `another program still locks ${path}. Close it, and try again.`;
    this.#child.kill('SIGKILL');
  }

  async #flush(path: string, id: number, value: unknown): Promise<void> {
    try {
      await flushFile(path);
      this.#send({ kind: 'flushed', path });
      this.#take(id)?.resolve(value);
    } catch (error) {
      this.#take(id)?.reject(diskError(error, 'write', path));
    }
  }

  #take(id: number): Waiting | undefined {
    const waiting = this.#waiting.get(id);
    this.#waiting.delete(id);
    return waiting;
  }

  /** What a driver prints stays in the error's facts. */
  #whyEnded(reason: string): string {
    const { name } = this.#device;
    if (this.#deviceFailure) return `${name} is not used: ${this.#deviceFailure}`;
    if (name !== 'cpu') return `the engine process crashed on ${name} (${reason})`;
    return `The engine process exited unexpectedly (${reason})${this.#errorTail ? `: ${this.#errorTail.trim()}` : '.'}`;
  }

  #end(reason: string, clean: boolean, tookTooMuch: boolean): void {
    if (this.#ended) return;
    this.#deviceDeadline?.stop();
    const asked = this.#closing !== undefined && clean;
    const wasReady = this.#ready === undefined;
    this.#ended = asked
      ? new EngineError('The engine is closed.', { code: 'closed' })
      : new EngineError(this.#whyEnded(reason), {
          code: 'engine-died',
          reason,
          pid: this.pid,
          errorTail: this.#errorTail,
          device: this.#device.name,
          tookTooMuch,
        });
    this.#ready?.reject(this.#ended);
    this.#ready = undefined;
    for (const { reject } of this.#waiting.values()) reject(this.#ended);
    this.#waiting.clear();
    if (this.#closing || !wasReady) return;
    if (this.#device.name !== 'cpu') leaveDevice(this.#init, this.#device, this.#ended);
    this.#init.onExit?.(this.#ended);
  }
}

/** What a process is started with: nobody's folder but its own. */
type ProcessInit = Omit<EngineInit, 'isReader'> & Pick<ChildInit, 'reads'>;

/** A process that has read graph and data. */
async function startProcess(init: ProcessInit, device: DeviceChoice): Promise<EngineProcess> {
  const child = new EngineProcess(init, device);
  try {
    await child.start();
    return child;
  } catch (error) {
    await child.close().catch(() => undefined);
    if (init.signal?.aborted)
      throw new EngineError('The engine was stopped before it was ready.', { code: 'closed' });
    throw error;
  }
}

/** An engine that only reads has a folder of its own for what it must write, until it ends. */
function folderOf({ isReader = false, ...init }: EngineInit): ProcessInit & { leave(): void } {
  if (!isReader) return { ...init, leave: () => undefined };
  try {
    const directory = mkdtempSync(join(tmpdir(), 'murmuration-'));
    const leave = (): void => {
      process.off('exit', leave);
      rmSync(directory, { recursive: true, force: true });
    };
    process.once('exit', leave);
    return { ...init, directory, reads: init.directory, leave };
  } catch (error) {
    throw diskError(error, 'create a folder in', tmpdir());
  }
}

/**
 * Starts an engine's process, which reads the graph and the data. Throws `EngineError`: `bad-graph`, `bad-data-path`,
 * `too-little-text`, `too-much-text`, `disk-full`, `disk`, `engine-died`, `no-runtime`, `closed`,
 * `trainer-failed`.
 */
export async function createEngine(given: EngineInit): Promise<FullEngine> {
  // Before any data is read. An engine that does not train loads it when an evaluation first needs it.
  if (given.data.length > 0) await loadRuntime();
  const { leave, ...init } = folderOf(given);
  const child = await startOnDevice(init, (device) => startProcess(init, device)).catch((error: unknown) => {
    leave();
    throw error;
  });
  const methods = Object.fromEntries(
    Object.keys(callNeeds).map((call) => [
      call,
      (...parameters: unknown[]) => child.call(call as EngineCall, parameters),
    ]),
  ) as unknown as EngineCalls;
  return { ...methods, close: () => child.close().finally(leave), pid: child.pid };
}

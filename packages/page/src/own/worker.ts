/**
 * A child process, `murmur page --worker`, for the dashboard's heavy tasks: the peer that serves the dashboard must keep
 * voting. The parent sends tasks over the IPC channel. The worker (`worker-tasks.ts`) runs them in order, and sends the
 * pieces of each, then its result or its error. It starts with the first task, and ends when it is idle or its parent ends.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { minute } from '@murmuration/base';
import type { PersonalProgress } from '@murmuration/run';
import { CliError, entryFile } from '@murmuration/system/command';
import { Refusal, type RefusalFacts } from '@murmuration/system/web';
import type { ChatPiece, ChatRequest } from '../actions.ts';
import type { ExportRequest } from './save-asked.ts';

const idleMs = 5 * minute;
const tasksMax = 32;

export type Task =
  | ({ readonly kind: 'chat' } & ChatRequest)
  | { readonly kind: 'sample' }
  | { readonly kind: 'compare' }
  | { readonly kind: 'transcribe'; readonly base64: string; readonly isBase: boolean }
  | ({ readonly kind: 'export' } & ExportRequest);

/** Without a task it cancels the one of that id. */
export interface ToWorker {
  readonly id: number;
  readonly task?: Task;
}

export type FromWorker = { readonly id: number } & (
  | { readonly piece: ChatPiece }
  | { readonly progress: PersonalProgress }
  | { readonly result: object }
  | { readonly error: string; readonly facts: RefusalFacts }
);

export interface TaskOptions {
  readonly signal?: AbortSignal;
  onPiece?(piece: ChatPiece): void;
  onProgress?(progress: PersonalProgress): void;
}

export interface Worker {
  isStarted(): boolean;
  /** Rejects with a `Refusal`, with the signal's reason, or with `CliError` `process-failed`. */
  run(task: Task, options?: TaskOptions): Promise<object>;
  /** Rejects the open tasks. A later task starts another process. */
  close(): void;
}

type OpenTask = PromiseWithResolvers<object> & TaskOptions;

export function createWorker(store: string): Worker {
  const tasks = new Map<number, OpenTask>();
  let lastId = 0;
  let child: ChildProcess | undefined;
  let idle: NodeJS.Timeout | undefined;

  function end(problem: string): void {
    clearTimeout(idle);
    child?.kill();
    child = undefined;
    for (const { reject } of tasks.values()) reject(new CliError(problem, { code: 'process-failed' }));
  }
  const close = (): void => end('The dashboard is shutting down. Retry when it is running again.');

  function receive(message: FromWorker): void {
    const task = tasks.get(message.id);
    if ('piece' in message) task?.onPiece?.(message.piece);
    else if ('progress' in message) task?.onProgress?.(message.progress);
    else if ('result' in message) task?.resolve(message.result);
    else task?.reject(new Refusal(message.error, message.facts));
  }

  function start(): ChildProcess {
    const started = spawn(process.execPath, [entryFile, 'page', '--store', store, '--worker'], {
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      windowsHide: true,
    });
    let printed = '';
    started.stderr?.on('data', (text: Buffer) => {
      printed = `${printed}${text}`.slice(-2_000);
    });
    const fail = (cause: unknown): void => {
      if (child !== started) return;
      const remedy = 'The machine may be out of memory. Free some, and try again.';
      end(`The model's process stopped (${cause}). ${printed.trim() || remedy}`);
    };
    return started
      .on('message', receive)
      .on('error', ({ message }) => fail(message))
      .on('close', (code, signal) => fail(signal ?? `exit code ${code}`));
  }

  return {
    close,
    isStarted: () => child !== undefined,
    async run(task, options = {}) {
      const { signal } = options;
      signal?.throwIfAborted();
      if (tasks.size >= tasksMax)
        throw new Refusal(`The model is busy with ${tasksMax} requests. Try again later.`, { status: 429 });
      clearTimeout(idle);
      const id = ++lastId;
      const open: OpenTask = { ...options, ...Promise.withResolvers<object>() };
      const cancel = (): void => {
        child?.send({ id } satisfies ToWorker);
        open.reject(signal?.reason);
      };
      child ??= start();
      child.send({ id, task } satisfies ToWorker);
      tasks.set(id, open);
      signal?.addEventListener('abort', cancel);
      try {
        return await open.promise;
      } finally {
        signal?.removeEventListener('abort', cancel);
        tasks.delete(id);
        if (tasks.size === 0 && child) idle = setTimeout(close, idleMs).unref();
      }
    },
  };
}

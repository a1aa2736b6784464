/**
 * Inspects a file in a process of its own (`inspect-child.ts`): it may be anybody's, and a graph that computes for ever
 * or takes all memory answers nobody. The process ends when it is done, at its time limit, above its memory, when it is
 * told to, and with its parent.
 */
import { fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { EngineError, type ErrorMessage, second, toEngineError } from '@murmuration/base';
import type { TrainingRequest } from '@murmuration/graph';
import { machineMemory, memoryShareMax, startWatchdog, watchMemory } from '@murmuration/system';
import { childSettings, errorTailBytes, loadRuntime } from '@murmuration/training';
import { inspectionTimeoutMs } from './defaults.ts';
import type { InspectionOptions, InspectionProgress, ModelInspection } from './inspect-model.ts';

/** A file, what to make of it, and on what it is tried. */
export interface FileInspection extends InspectionOptions {
  readonly path: string;
  readonly request: TrainingRequest;
}

/** When an inspection is ended before it is done, and who wants to know how far it is. */
export interface InspectionLimits {
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: InspectionProgress) => void;
}

/** What the process says: how far it is, and once what it found. */
export type InspectionAnswer =
  | { readonly kind: 'progress'; readonly progress: InspectionProgress }
  | { readonly kind: 'found'; readonly found: ModelInspection }
  | { readonly kind: 'failed'; readonly error: ErrorMessage };

/**
 * Prepares and inspects a file. Throws `EngineError` `no-runtime`, `timed-out`, `too-much-memory`, `engine-died`,
 * `closed` when the signal says so, and what reading, preparing and inspecting throw, with their codes and messages.
 */
export async function inspectFile(
  inspection: FileInspection,
  { timeoutMs = inspectionTimeoutMs, signal, onProgress }: InspectionLimits = {},
): Promise<ModelInspection> {
  await loadRuntime();
  const entry = new URL(
    import.meta.url.endsWith('.ts') ? './inspect-child.ts' : './inspect-child.js',
    import.meta.url,
  );
  const child = fork(fileURLToPath(entry), [], {
    serialization: 'advanced',
    ...childSettings(),
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  });
  let errorTail = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    errorTail = (errorTail + text).slice(-errorTailBytes);
  });
  let isLate = false;
  const kill = (): void => void child.kill('SIGKILL');
  const timer = startWatchdog(timeoutMs, () => {
    isLate = true;
    kill();
  });
  const watch = watchMemory(child, inspection.memoryMaxBytes ?? memoryShareMax * machineMemory().bytes);
  process.once('exit', kill);
  signal?.addEventListener('abort', kill);

  function whyEnded(reason: string): EngineError {
    if (signal?.aborted) return new EngineError('The model check was stopped.', { code: 'closed' });
    if (isLate)
      return new EngineError(`The model check timed out after ${timeoutMs / second} s.`, {
        code: 'timed-out',
        timeoutMs,
      });
    if (watch.exceeded !== undefined)
      return new EngineError(`The model check was stopped: ${watch.exceeded}.`, { code: 'too-much-memory' });
    const tail = errorTail.trim();
    const died = `The model check exited unexpectedly (${reason})${tail ? `: ${tail}` : '.'}`;
    return new EngineError(died, { code: 'engine-died', reason });
  }

  try {
    return await new Promise<ModelInspection>((resolve, reject) => {
      child.on('message', (answer: InspectionAnswer) => {
        if (answer.kind === 'progress') onProgress?.(answer.progress);
        else if (answer.kind === 'found') resolve(answer.found);
        else reject(toEngineError(answer.error));
      });
      child.once('error', ({ message }) => reject(whyEnded(message)));
      child.once('close', (exitCode, killedBy) => reject(whyEnded(killedBy ?? `exit code ${exitCode}`)));
      child.send(inspection, () => {
        // A failed send is followed by the child's end.
      });
      if (signal?.aborted) kill();
    });
  } finally {
    timer.stop();
    watch.stop();
    process.off('exit', kill);
    signal?.removeEventListener('abort', kill);
    kill();
  }
}

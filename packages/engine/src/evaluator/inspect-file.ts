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

/** Why a process was ended, if it was. */
type Reason = () => EngineError | undefined;

function askChild(inspection: FileInspection, { timeoutMs = inspectionTimeoutMs, signal }: InspectionLimits) {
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
  const end = (): void => {
    timer.stop();
    watch.stop();
    process.off('exit', kill);
    signal?.removeEventListener('abort', kill);
  };
  const ended: Reason = () => {
    if (signal?.aborted) return new EngineError('The model check was stopped.', { code: 'closed' });
    if (isLate)
      return new EngineError(`The model check timed out after ${timeoutMs / second} s.`, {
        code: 'timed-out',
        timeoutMs,
      });
    const { exceeded } = watch;
    return exceeded === undefined
      ? undefined
      : new EngineError(`The model check was stopped: ${exceeded}.`, { code: 'too-much-memory' });
  };
  return { child, end, ended, errorTail: () => errorTail.trim() };
}

/**
 * Prepares and inspects a file. Throws `EngineError` `no-runtime`, `timed-out`, `too-much-memory`, `engine-died`,
 * `closed` when the signal says so, and what reading, preparing and inspecting throw, with their codes and messages.
 */
export async function inspectFile(
  inspection: FileInspection,
  limits: InspectionLimits = {},
): Promise<ModelInspection> {
  await loadRuntime();
  const { child, end, ended, errorTail } = askChild(inspection, limits);
  try {
    const answer = await new Promise<Exclude<InspectionAnswer, { kind: 'progress' }>>((resolve, reject) => {
      child.on('message', (message) => {
        const said = message as InspectionAnswer;
        if (said.kind === 'progress') limits.onProgress?.(said.progress);
        else resolve(said);
      });
      const die = (reason: string): void => {
        const died = `The model check exited unexpectedly (${reason})${errorTail() ? `: ${errorTail()}` : '.'}`;
        reject(ended() ?? new EngineError(died, { code: 'engine-died', reason }));
      };
      child.once('error', ({ message }) => die(message));
      child.once('close', (exitCode, signal) => die(signal ?? `exit code ${exitCode}`));
      child.send(inspection, () => {
        // A failed send is followed by the child's end.
      });
      if (limits.signal?.aborted) child.kill('SIGKILL');
    });
    if (answer.kind === 'found') return answer.found;
    throw toEngineError(answer.error);
  } finally {
    end();
    child.kill('SIGKILL');
  }
}

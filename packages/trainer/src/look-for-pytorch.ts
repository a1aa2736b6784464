import { execFile } from 'node:child_process';
import { lookTimeoutMs } from './defaults.ts';
import { pythonEnvironment } from './trainer-command.ts';

/** PyTorch as `python3` has it. */
export type PyTorch =
  | {
      readonly kind: 'found';
      readonly version: string;
      /** Names of the graphics processors that it sees. */
      readonly devices: readonly string[];
      /** How many times as fast as the CPU the first of them multiplies matrices; absent unless measured. */
      readonly speed?: number | undefined;
    }
  | { readonly kind: 'missing'; readonly what: 'python3' | 'torch' }
  /** It is there and does not start. */
  | { readonly kind: 'failed'; readonly reason: string };

interface LookOptions {
  /** Whether to multiply matrices on the first graphics processor and on the CPU, as the trial of a device does. */
  readonly measures?: boolean;
  readonly signal?: AbortSignal | undefined;
}

/** What `murmuration_trainer.machine` prints. */
interface Machine {
  readonly version: string;
  readonly devices: readonly string[];
  readonly speed: number | null;
}

/** Libraries may have printed something before. */
function foundIn(output: string): PyTorch {
  const line = output.trim().split('\n').at(-1) ?? '';
  try {
    const { version, devices, speed } = JSON.parse(line) as Machine;
    return { kind: 'found', version, devices, ...(speed !== null && { speed }) };
  } catch {
    return { kind: 'failed', reason: `expected JSON, got ${line.slice(0, 100)}` };
  }
}

/** Asks `python3` in a process of its own. */
export function lookForPyTorch({ measures = false, signal }: LookOptions = {}): Promise<PyTorch> {
  const words = ['-m', 'murmuration_trainer.machine', ...(measures ? ['--measure'] : [])];
  const options = {
    env: { ...process.env, ...pythonEnvironment() },
    timeout: lookTimeoutMs,
    killSignal: 'SIGKILL' as const,
    ...(signal && { signal }),
  };
  return new Promise((resolve) => {
    execFile('python3', words, options, (error, stdout, stderr) => {
      if (!error) return resolve(foundIn(stdout));
      if (error.code === 'ENOENT') return resolve({ kind: 'missing', what: 'python3' });
      if (/No module named 'torch'/.test(stderr)) return resolve({ kind: 'missing', what: 'torch' });
      const reason = stderr.trim().split('\n').at(-1) || error.message;
      resolve({
        kind: 'failed',
        reason: error.killed ? `timed out after ${lookTimeoutMs / 1_000} s` : reason,
      });
    });
  });
}

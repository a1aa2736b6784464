import type { ChildProcess } from 'node:child_process';
import { memoryWatchMs } from './defaults.ts';
import { answerOf } from './systems/system.ts';
import { thisSystem } from './systems/this-system.ts';

/** Ends a process that takes too much memory. */
export interface MemoryWatch {
  /** Why the process was ended, if it was. */
  readonly exceeded: string | undefined;
  stop(): void;
}

/** Looks at a child's resident memory from outside, since a running graph answers nobody. */
export function watchMemory(child: ChildProcess, bytesMax: number): MemoryWatch {
  let exceeded: string | undefined;
  const timer = setInterval(() => {
    const bytes = answerOf(() => child.pid && thisSystem.memoryBytes(child.pid));
    if (bytes === undefined || bytes <= bytesMax) return;
    exceeded = `it used ${bytes} bytes of memory, and the limit is ${Math.floor(bytesMax)}`;
    child.kill('SIGKILL');
  }, memoryWatchMs);
  timer.unref();
  return {
    get exceeded() {
      return exceeded;
    },
    stop: () => clearInterval(timer),
  };
}

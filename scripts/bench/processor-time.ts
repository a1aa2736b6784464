import { readFileSync } from 'node:fs';
import { childPids } from './processes.ts';

export interface Times {
  /** User and system time of all threads. */
  readonly processorSeconds: number;
  readonly wallSeconds: number;
}

const ticksPerSecond = 100;

/** `utime`, `stime`, `cutime` and `cstime` of proc(5): of descendants that run, and of those that have exited. */
function ticksOf(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const own = fields.slice(pid === process.pid ? 13 : 11, 15).map(Number);
  return [...own, ...childPids(pid).map(ticksUnlessGone)].reduce((sum, ticks) => sum + ticks);
}

/** A child may exit after it was listed. */
function ticksUnlessGone(pid: number): number {
  try {
    return ticksOf(pid);
  } catch {
    return 0;
  }
}

/** Times the descendants of this process. The result reads the times so far, divided by `count`. Linux only. */
export function startStopwatch(): (count?: number) => Times {
  const [ticks, startedMs] = [ticksOf(process.pid), performance.now()];
  return (count = 1) => ({
    processorSeconds: (ticksOf(process.pid) - ticks) / ticksPerSecond / count,
    wallSeconds: (performance.now() - startedMs) / 1_000 / count,
  });
}

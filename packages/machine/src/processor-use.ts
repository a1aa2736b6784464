import { readdirSync, readFileSync } from 'node:fs';
import { cpus } from 'node:os';

/** Linux counts a process's time in hundredths of a second. */
const tickMs = 10;

/**
 * Processor time of a process, ms, user and system, with that of the processes that it has started and that are gone.
 * Throws where the system has no /proc, or the process is gone itself.
 */
function processMs(pid: number): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  // The name in brackets may hold anything; the four times are the 12th to 15th field after it.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return tickMs * fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
}

/** Those that a process has started, a trainer for example, and that run. */
const childrenOf = (pid: number): number[] =>
  readdirSync(`/proc/${pid}/task`).flatMap((thread) =>
    readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').split(' ').filter(Boolean).map(Number),
  );

/** Adds a process and all below it to `times`; one that ends meanwhile counts with its parent. */
function addTree(pid: number, times: Map<number, number>): void {
  if (times.has(pid)) return;
  times.set(pid, processMs(pid));
  for (const child of childrenOf(pid))
    try {
      addTree(child, times);
    } catch {
      // It is gone.
    }
}

/**
 * Processor time that other programs have taken since the machine began, ms: all of it without that of these processes and
 * of what they have started. Known on Linux.
 */
export function othersMs(pids: readonly number[]): number | undefined {
  const own = new Map<number, number>();
  try {
    for (const pid of pids) addTree(pid, own);
  } catch {
    return undefined;
  }
  const all = cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);
  return all - own.values().reduce((sum, ms) => sum + ms, 0);
}

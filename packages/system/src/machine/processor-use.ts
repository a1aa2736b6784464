import { cpus } from 'node:os';
import { answerOf } from './systems/system.ts';
import { thisSystem } from './systems/this-system.ts';

/** Adds a process and all below it to `times`; one that ends meanwhile counts with its parent. */
function addTree(pid: number, times: Map<number, number>): void {
  if (times.has(pid)) return;
  times.set(pid, thisSystem.cpuMs(pid));
  for (const child of thisSystem.childrenOf(pid)) answerOf(() => addTree(child, times));
}

/**
 * Processor time that other programs have taken since the machine began, ms: all of it without that of these processes and
 * of what they have started. Unknown if one of them is gone.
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

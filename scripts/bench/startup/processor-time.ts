import { readFileSync } from 'node:fs';

const ticksPerSecond = 100;

/** `cutime` and `cstime` of proc(5): all threads of all descendants that have exited. */
function secondsOfChildren(): number {
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[13]) + Number(fields[14])) / ticksPerSecond;
}

/** User and system time of the processes that `work` runs to their end. Linux only. */
export async function processorSeconds(work: () => unknown): Promise<number> {
  const before = secondsOfChildren();
  await work();
  return secondsOfChildren() - before;
}

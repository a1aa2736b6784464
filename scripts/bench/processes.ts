/** Peak resident memory and children of processes, as Linux reports them. */
import { globSync, readFileSync } from 'node:fs';

const read = (path: string): string | undefined => {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
};

function statusMB(pid: number | undefined, name: string): number | undefined {
  const kib = RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(read(`/proc/${pid}/status`) ?? '')?.[1];
  return kib === undefined ? undefined : Number(kib) / 1024;
}

/** VmHWM of a process in MiB: the most that was resident at once since it began. Undefined where there is no /proc. */
export const peakMB = (pid: number | undefined): number | undefined => statusMB(pid, 'VmHWM');

/** The same of what is resident now. */
export const residentMB = (pid: number): number | undefined => statusMB(pid, 'VmRSS');

/** Processes that a process has started and that still run. */
export function childPids(pid: number = process.pid): readonly number[] {
  // It may end at any moment.
  const threads = globSync('*', { cwd: `/proc/${pid}/task` });
  return threads.flatMap((thread) =>
    (read(`/proc/${pid}/task/${thread}/children`) ?? '').split(' ').filter(Boolean).map(Number),
  );
}

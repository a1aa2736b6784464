/** Peak resident memory and children of processes, as Linux reports them. */
import { readdirSync, readFileSync } from 'node:fs';

const read = (path: string): string | undefined => {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
};

/** VmHWM of a process in MiB: the most that was resident at once since it began. Undefined where there is no /proc. */
export function peakMB(pid: number | undefined): number | undefined {
  const kib = /^VmHWM:\s+(\d+) kB$/m.exec(read(`/proc/${pid}/status`) ?? '')?.[1];
  return kib === undefined ? undefined : Number(kib) / 1024;
}

/** Processes that a process has started and that still run. */
export function childPids(pid: number = process.pid): readonly number[] {
  const threads = read(`/proc/${pid}/status`) === undefined ? [] : readdirSync(`/proc/${pid}/task`);
  return threads.flatMap((thread) =>
    (read(`/proc/${pid}/task/${thread}/children`) ?? '').split(' ').filter(Boolean).map(Number),
  );
}

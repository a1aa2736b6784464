/** Peak resident memory of a process and its descendants together. Linux only. */
import { readdirSync, readFileSync } from 'node:fs';

function treeBytes(pid: number): number {
  try {
    const own = /^VmRSS:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
    const children = readdirSync(`/proc/${pid}/task`).flatMap((thread) =>
      readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').split(' ').filter(Boolean),
    );
    return children.reduce((sum, child) => sum + treeBytes(Number(child)), 1_024 * Number(own ?? 0));
  } catch {
    // The process or one of its threads has just exited.
    return 0;
  }
}

export interface PeakWatch {
  /** The largest sum since the previous call, in units of 10⁹ bytes. */
  takeGB(): number;
  stop(): void;
}

/** Samples the sum: the kernel's own peaks of two processes need not coincide. */
export function watchPeak(pid: number, sampleMs = 20): PeakWatch {
  let peak = 0;
  const timer = setInterval(() => {
    peak = Math.max(peak, treeBytes(pid));
  }, sampleMs);
  return {
    takeGB() {
      const gigabytes = Math.round(peak / 1e7) / 100;
      peak = 0;
      return gigabytes;
    },
    stop: () => clearInterval(timer),
  };
}

/**
 * Keeps the cores busy. Each core always has a job. Many jobs mostly wait for a peer's timers, so another job starts
 * whenever the machine is partly idle.
 */
import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

/** Peers run in real time, and must not starve when all waiting jobs wake at once. */
const jobsPerCoreMax = 2;
const idleCoresMin = 0.5;
const sampleMs = 2_000;

export interface Machine {
  readonly cores: number;
  /** Watches the machine for a moment. */
  idleCores(): Promise<number>;
}

export async function idleCores(): Promise<number> {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const before = idleMs();
  await sleep(sampleMs, undefined, { ref: false });
  return (idleMs() - before) / sampleMs;
}

/** Starts the jobs in their order. */
export async function schedule<Job>(
  jobs: readonly Job[],
  machine: Machine,
  run: (job: Job) => Promise<void>,
): Promise<void> {
  const running = new Set<Promise<undefined>>();
  for (const job of jobs) {
    while (running.size >= machine.cores) {
      const idle = (await Promise.race([machine.idleCores(), ...running])) ?? 0;
      if (idle >= idleCoresMin && running.size < jobsPerCoreMax * machine.cores) break;
    }
    const done: Promise<undefined> = run(job).then(() => void running.delete(done));
    running.add(done);
  }
  await Promise.all(running);
}

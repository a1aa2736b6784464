import { readFileSync } from 'node:fs';

const ticksPerSecond = 100;

/** Processor seconds of a process's descendants that have ended. Only Linux reports them. */
export function descendantsSeconds(pid: number): number {
  const stat = process.platform === 'linux' ? readFileSync(`/proc/${pid}/stat`, 'utf8') : '';
  const [user = 0, system = 0] = stat.replace(/.*\) /, '').split(' ').slice(13).map(Number);
  return (user + system) / ticksPerSecond;
}

/** Of this process and its descendants. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6 + descendantsSeconds(process.pid);
}

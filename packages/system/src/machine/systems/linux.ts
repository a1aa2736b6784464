import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { KiB } from '@murmuration/base';
import { startInhibitor } from './inhibitor.ts';
import { answerOf, type System } from './system.ts';

/** Linux counts a process's time in hundredths of a second. */
const tickMs = 10;

const readProc = (pid: number, name: string): string => readFileSync(`/proc/${pid}/${name}`, 'utf8');

/** Whether one of the machine's own batteries is discharging, and no supply is connected. A server may lack the folder. */
export function isDischarging(folder = '/sys/class/power_supply'): boolean {
  const textOf = (device: string, name: string): string | undefined =>
    answerOf(() => readFileSync(join(folder, device, name), 'utf8').trim());
  const devices = existsSync(folder) ? readdirSync(folder) : [];
  const isSupplied = devices.some(
    (device) => textOf(device, 'type') !== 'Battery' && textOf(device, 'online') === '1',
  );
  // A mouse has a battery, too.
  return (
    !isSupplied &&
    devices.some(
      (device) =>
        textOf(device, 'type') === 'Battery' &&
        textOf(device, 'scope') !== 'Device' &&
        textOf(device, 'status') === 'Discharging',
    )
  );
}

export const linux: System = {
  isOnBattery: isDischarging,
  memoryBytes: (pid) => KiB * Number(/^VmRSS:\s+(\d+) kB$/m.exec(readProc(pid, 'status'))?.[1] ?? 0),
  cpuMs(pid) {
    const stat = readProc(pid, 'stat');
    // The name in brackets may hold anything. The 12th to 15th field after it are its times and its ended children's.
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return tickMs * fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
  },
  childrenOf: (pid) =>
    readdirSync(`/proc/${pid}/task`)
      .flatMap((thread) => answerOf(() => readProc(pid, `task/${thread}/children`))?.split(' ') ?? [])
      .filter(Boolean)
      .map(Number),
  keepAwake: () => startInhibitor('systemd-inhibit', ['--what=idle', '--who=Murmuration', '--why=Training']),
};

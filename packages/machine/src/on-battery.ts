import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Where Linux tells of batteries and power supplies. */
const powerFolder = '/sys/class/power_supply';

/**
 * Whether the machine runs on its battery: one of its own is being discharged, and no supply is connected. Known on
 * Linux; elsewhere the answer is no.
 */
export function isOnBattery(folder: string = powerFolder): boolean {
  const textOf = (device: string, name: string): string => {
    try {
      return readFileSync(join(folder, device, name), 'utf8').trim();
    } catch {
      return '';
    }
  };
  let devices: string[];
  try {
    devices = readdirSync(folder);
  } catch {
    return false;
  }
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

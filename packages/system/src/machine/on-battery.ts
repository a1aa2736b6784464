import { isDischarging } from './systems/linux.ts';
import { answerOf } from './systems/system.ts';
import { thisSystem } from './systems/this-system.ts';

/** Whether the machine is known to run on its battery. `folder` replaces Linux's `/sys/class/power_supply`. */
export const isOnBattery = (folder?: string): boolean =>
  answerOf(() => (folder === undefined ? thisSystem.isOnBattery() : isDischarging(folder))) ?? false;

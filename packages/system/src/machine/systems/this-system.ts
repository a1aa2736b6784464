import { linux } from './linux.ts';
import { createMacos } from './macos.ts';
import { bindNative } from './native-function.ts';
import { answerOf, type System } from './system.ts';
import { createWindows } from './windows.ts';

const creators: Partial<Record<NodeJS.Platform, typeof createMacos>> = {
  darwin: createMacos,
  win32: createWindows,
};

export const thisSystem: System = creators[process.platform]?.(bindNative) ?? linux;

/** Whether the machine is known to run on its battery. */
export const isOnBattery = (): boolean => answerOf(() => thisSystem.isOnBattery()) ?? false;

import { linux } from './linux.ts';
import { createMacos } from './macos.ts';
import { bindNative } from './native-function.ts';
import type { System } from './system.ts';
import { createWindows } from './windows.ts';

const creators: Partial<Record<NodeJS.Platform, typeof createMacos>> = {
  darwin: createMacos,
  win32: createWindows,
};

export const thisSystem: System = creators[process.platform]?.(bindNative) ?? linux;

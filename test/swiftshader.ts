/** Where scripts/swiftshader.ts puts the driver that computes on the CPU. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export const swiftshaderFolder: string = fileURLToPath(
  new URL('../node_modules/.cache/murmuration/swiftshader', import.meta.url),
);

/** The variables with which a process finds the driver; undefined when it is not there. */
export const swiftshader: Readonly<Record<string, string>> | undefined = existsSync(
  `${swiftshaderFolder}/vk_swiftshader_icd.json`,
)
  ? { VK_DRIVER_FILES: `${swiftshaderFolder}/vk_swiftshader_icd.json`, LD_LIBRARY_PATH: swiftshaderFolder }
  : undefined;

/**
 * Fetches SwiftShader, a Vulkan driver that computes on the CPU, for the tests of WebGPU on machines without a graphics
 * processor. It is a part of Debian's package chromium-common. It fails where that cannot be downloaded.
 */
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unpackPackage } from './debian-package.ts';

const cache = fileURLToPath(new URL('../node_modules/.cache/murmuration/', import.meta.url));
const folder = join(cache, 'swiftshader');
const files = ['libvk_swiftshader.so', 'libvulkan.so.1', 'vk_swiftshader_icd.json'];
function install(): void {
  mkdirSync(cache, { recursive: true });
  const scratch = mkdtempSync(join(cache, 'swiftshader-'));
  try {
    unpackPackage('chromium-common', scratch);
    const wanted = join(scratch, 'wanted');
    mkdirSync(wanted);
    for (const file of files)
      copyFileSync(join(scratch, 'package', 'usr', 'lib', 'chromium', file), join(wanted, file));
    renameSync(wanted, folder);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

const isThere = (): boolean => files.every((file) => existsSync(join(folder, file)));

if (!isThere())
  try {
    rmSync(folder, { recursive: true, force: true });
    install();
  } catch (error) {
    console.error(`Cannot fetch SwiftShader: ${(error as Error).message.split('\n')[0]}`);
    process.exitCode = 1;
  }
if (isThere()) console.log(`SwiftShader is in ${folder}`);

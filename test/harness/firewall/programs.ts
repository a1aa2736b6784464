/** Debian's proxies, unpacked on first use into a folder that git ignores. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unpackPackage } from '../../../scripts/debian-package.ts';

const cache = fileURLToPath(new URL('../../../node_modules/.cache/murmuration/proxies', import.meta.url));

const packages = {
  tinyproxy: ['tinyproxy-bin'],
  nginx: ['nginx'],
  squid: [
    'squid-openssl',
    'squid-common',
    'libecap3',
    'libltdl7',
    'libnetfilter-conntrack3',
    'libnfnetlink0',
  ],
} as const;

export type Program = keyof typeof packages;

/** The folder with the program's files, as they lie below `/`. Throws if it cannot be downloaded. */
export function rootOf(program: Program): string {
  const root = join(cache, program);
  if (existsSync(root)) return root;
  mkdirSync(cache, { recursive: true });
  const scratch = mkdtempSync(`${root}-`);
  try {
    for (const name of packages[program]) {
      mkdirSync(join(scratch, name));
      unpackPackage(name, join(scratch, name));
      cpSync(join(scratch, name, 'package'), join(scratch, 'root'), {
        recursive: true,
        verbatimSymlinks: true,
      });
    }
    renameSync(join(scratch, 'root'), root);
    return root;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

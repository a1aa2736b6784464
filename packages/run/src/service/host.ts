import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { entryFile } from '@murmuration/system/command';
import type { Step } from './service.ts';

/** The machine whose services are managed. */
export interface Host {
  readonly platform: NodeJS.Platform;
  readonly home: string;
  readonly env: NodeJS.ProcessEnv;
  readonly node: string;
  readonly entryFile: string;
  /** `problem` is set if the command failed. */
  run(command: Step['command']): { readonly output: string; readonly problem?: string };
}

/** An upgrade removes Homebrew's `Cellar/NAME/VERSION`; its link `opt/NAME` stays. */
export function unversioned(path: string): string {
  const linked = path.replace(/\/Cellar\/([^/]+)\/[^/]+\//, '/opt/$1/');
  return existsSync(linked) ? linked : path;
}

export const thisHost = (): Host => ({
  platform: process.platform,
  home: homedir(),
  env: process.env,
  node: unversioned(process.execPath),
  entryFile: unversioned(entryFile),
  run([program, ...words]) {
    const { status, error, stdout, stderr } = spawnSync(program, words, { windowsHide: true });
    const output = stdout?.toString(stdout.subarray(0, 4).includes(0) ? 'utf16le' : 'utf8') ?? '';
    if (status === 0) return { output };
    const said = stderr?.toString().trim().replace(/\r?\n/g, '; ');
    return { output, problem: said || error?.message || `exit code ${status}` };
  },
});

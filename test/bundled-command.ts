import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { murmur } from '../packages/cli/test/murmur-process.ts';

/** An environment whose `PATH` begins with `folder/bin`, where `murmur` is the runner's bundle. It needs no installation. */
export function envWithCommand(folder: string): NodeJS.ProcessEnv {
  mkdirSync(join(folder, 'bin'));
  writeFileSync(join(folder, 'bin/murmur'), `#!/bin/sh\nexec ${process.execPath} ${murmur} "$@"`, {
    mode: 0o755,
  });
  return { ...process.env, PATH: `${folder}/bin:${process.env.PATH}`, MURMUR_RENDEZVOUS: 'off' };
}

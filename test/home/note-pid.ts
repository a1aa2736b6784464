/** Preloaded: a process has a file in the folder `PIDS` until it exits. */
import { rmSync, writeFileSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

if (isMainThread) {
  const file = `${process.env.PIDS}/${process.pid}`;
  writeFileSync(file, '');
  process.once('exit', () => rmSync(file));
}

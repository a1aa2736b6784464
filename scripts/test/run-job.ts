/**
 * Runs test files in a session of their own. Linux divides the processor among sessions before it applies niceness, so a
 * peer's engine, which lowers its priority, does not starve beside another job. Leftover processes end with the job.
 */
import { fork } from 'node:child_process';
import { on, once } from 'node:events';
import { type FileResult, runFiles } from './run-files.ts';

type Job = Parameters<typeof runFiles>;
const hasSessions = process.platform !== 'win32';

export async function* runJob(...job: Job): AsyncGenerator<FileResult> {
  const child = fork(import.meta.filename, [JSON.stringify(job)], { detached: hasSessions });
  const exited = once(child, 'exit');
  const missing = new Set(job[1]);
  for await (const [result] of on(child, 'message', { close: ['disconnect'] })) {
    missing.delete(result.file);
    if (missing.size === 0) child.disconnect();
    yield result;
  }
  // Its processor time counts only from then on.
  await exited;
  if (missing.size > 0) throw new Error(`The job was killed before ${[...missing].join(', ')} finished.`);
}

if (process.argv[1] === import.meta.filename) {
  // Node runs no test files from within one, which the runner's own test needs.
  delete process.env.NODE_TEST_CONTEXT;
  process.once('disconnect', () => process.kill(hasSessions ? -process.pid : process.pid));
  for await (const result of runFiles(...(JSON.parse(process.argv[2] ?? '') as Job))) process.send?.(result);
}

/**
 * The process that `runFiles` starts. It runs the test files that its arguments name one after another, each as a suite.
 * They share loaded modules, which take longer to load than most files take to run. Each file gets the original
 * environment variables and a state directory of its own.
 */
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import '../own-state.ts';
import { cpuSeconds } from './processor-time.ts';

const environment = { ...process.env };
process.execArgv.push(`--import=${new URL('bundled-children.ts', import.meta.url)}`);

for (const [index, file] of process.argv.splice(2).entries()) {
  for (const name of Object.keys(process.env)) if (!(name in environment)) delete process.env[name];
  Object.assign(process.env, environment, {
    XDG_STATE_HOME: join(environment.XDG_STATE_HOME ?? '', `${index}`),
  });
  const [startedMs, cpuBefore] = [performance.now(), cpuSeconds()];
  describe(file, async () => {
    await import(pathToFileURL(file).href.replace(/(?<=\.test\.ts)%23/, '#'));
  });
  // A suite cannot be awaited, but the test that follows it can.
  await test(`end of ${file}`);
  // The report may arrive much later, if the next file blocks the event loop.
  await test(`seconds: ${(performance.now() - startedMs) / 1_000} ${cpuSeconds() - cpuBefore}`);
}

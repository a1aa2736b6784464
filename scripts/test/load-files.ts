/**
 * The process that `runFiles` starts. It runs the test files that its arguments name one after another, each as a suite.
 * They share loaded modules, which take longer to load than most files take to run. Each file gets the original
 * environment variables, a state directory of its own, and its own seeded randomness.
 */
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { describe, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import '../../test/seeded-randomness.mjs';
import '../own-state.ts';
import { cpuSeconds } from './processor-time.ts';

const seeding = `--import=${new URL('../../test/seeded-randomness.mjs', import.meta.url)}`;
const environment: NodeJS.ProcessEnv = {
  ...process.env,
  NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} ${seeding}`,
};
process.execArgv.push(`--import=${new URL('bundled-children.ts', import.meta.url)}`);

for (const [index, file] of process.argv.splice(2).entries()) {
  // Only then, since the module takes a second to load. A slow file may have drawn its noise in a simulated world.
  const { MURMURATION_TEST_NAME: last = '', MURMURATION_TEST_DRAWS: lastDraws } = process.env;
  if (index > 0 && (last.includes('.slow.') || existsSync(`${lastDraws}/take-0`)))
    (await import('../../packages/training/src/private/secret-random.ts')).discardDrawnWords();
  for (const name of Object.keys(process.env)) if (!(name in environment)) delete process.env[name];
  Object.assign(process.env, environment, {
    XDG_STATE_HOME: join(environment.XDG_STATE_HOME ?? '', `${index}`),
    MURMURATION_TEST_DRAWS: join(environment.XDG_STATE_HOME ?? '', `draws-${process.pid}-${index}`),
    MURMURATION_TEST_NAME: relative(join(import.meta.dirname, '../..'), file),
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

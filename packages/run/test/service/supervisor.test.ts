import assert from 'node:assert/strict';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { test } from 'node:test';
import { stopHolder } from '@murmuration/run';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { logBytesMax } from '../../src/service/defaults.ts';
import { supervise, supervisorFolder, supervisorLog } from '../../src/service/supervisor.ts';

test('supervise restarts a program until it succeeds, and bounds its log', async (t) => {
  const store = temporaryFolder(t);
  const log = supervisorLog(store);
  const script = `if (fs.existsSync(process.argv[1])) console.error('again');
    else { console.log('x'.repeat(${2.5 * logBytesMax})); process.exitCode = 3; }`;
  await supervise(store, ['-e', script, log], 0);
  assert.match(readFileSync(log, 'utf8').slice(-99), /exit code 3.*\nagain\n$/);
  for (const path of [log, `${log}.1`]) assert.ok(statSync(path).size <= logBytesMax);
});

for (const [when, script] of [
  [
    'while its program runs',
    'console.log("starting"); process.stdin.resume().on("end", () => console.log("saved"))',
  ],
  ['between two starts', 'process.exit(1)'],
] as const)
  test(`supervise can be stopped ${when}`, async (t) => {
    const store = temporaryFolder(t);
    const log = (): string =>
      existsSync(supervisorLog(store)) ? readFileSync(supervisorLog(store), 'utf8') : '';
    const ended = supervise(store, ['-e', script], 2 ** 30);
    while (!log().includes('starting')) await new Promise((resolve) => setTimeout(resolve, 20));
    await Promise.all([ended, stopHolder(supervisorFolder(store))]);
    assert.match(log(), /^starting\nsaved\n$|^.*restarting.*\n$/);
  });

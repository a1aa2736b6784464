import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { rememberDevice } from '@murmuration/training';
import { createSetting } from '../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { reviewDevice } from '../../src/review/review-device.ts';

/** Child processes run `script` first, on a machine that shows a GPU. */
function installDriver(t: TestContext, script: string): void {
  const driver = join(temporaryFolder(t), 'driver.mjs');
  writeFileSync(driver, script);
  process.execArgv.push(`--import=${pathToFileURL(driver)}`);
  process.env.VK_DRIVER_FILES = driver;
  t.after(() => {
    process.execArgv.pop();
    delete process.env.VK_DRIVER_FILES;
  });
}

const listing = (...cards: readonly object[]): string =>
  `await new Promise(() => process.send(${JSON.stringify(cards)}, () => process.exit()));`;

const remember = (directory: string, name: 'cpu' | 'webgpu'): void =>
  rememberDevice(
    { runId: createSetting().runId, threads: 1, directory: join(directory, 'engine') },
    { wish: 'auto', name, reason: 'measured' },
  );

test('reviewDevice names the card until the CPU has proved faster', async (t) => {
  installDriver(t, listing({ name: 'GeForce RTX 4060', kind: 'discrete' }));
  const directory = join(temporaryFolder(t), 'new');
  assert.deepEqual(await reviewDevice(directory), { gpu: 'GeForce RTX 4060', isMeasured: false });
  remember(directory, 'webgpu');
  assert.deepEqual(await reviewDevice(directory), { gpu: 'GeForce RTX 4060', isMeasured: true });
  remember(directory, 'cpu');
  assert.deepEqual(await reviewDevice(directory), { isMeasured: true });
});

for (const [what, script] of Object.entries({
  'computes on the CPU': listing({ name: 'llvmpipe', kind: 'software' }),
  crashes: "process.kill(process.pid, 'SIGKILL');",
  hangs: 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);',
}))
  test(`reviewDevice names no card if the driver ${what}, but a backend that was chosen`, async (t) => {
    installDriver(t, script);
    const [fresh, used] = [temporaryFolder(t), temporaryFolder(t)];
    remember(used, 'webgpu');
    assert.deepEqual(await Promise.all([fresh, used].map(reviewDevice)), [
      { isMeasured: false },
      { gpu: 'webgpu', isMeasured: true },
    ]);
  });

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rememberDevice, rememberedDevice } from '@murmuration/training';
import { createSetting, genesis, peer } from '../../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { slowTest } from '../../../../../test/thorough.ts';
import { createEngine } from '../../../src/index.ts';
import { french } from '../../setting.ts';

slowTest(
  'Engine leaves a device that fails for the CPU, and remembers that while the conditions hold',
  async (t) => {
    const init = {
      ...createSetting(),
      self: peer(1),
      directory: temporaryFolder(t),
      data: [french],
      threads: 1,
    };
    const name = process.platform === 'darwin' ? 'dml' : 'coreml';
    rememberDevice(init, { wish: 'auto', name, reason: 'it was faster' });
    const engine = await createEngine({ ...init, niceness: 0, device: 'auto' });
    t.after(() => engine.close().catch(() => undefined));
    const { device } = await engine.open(genesis);
    assert.match(`${device.name}: ${device.reason}`, new RegExp(`^cpu: ${name} is not used`));
    assert.equal((await engine.train({ steps: 1, round: 0 })).step, 1);
    assert.deepEqual(rememberedDevice(init), device);
    assert.equal(rememberedDevice({ ...init, threads: 2 }), undefined);
    writeFileSync(join(init.directory, 'device.json'), '{"key');
    assert.equal(rememberedDevice(init), undefined);
  },
);

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { rememberDevice, rememberedDevice } from '@murmuration/training';
import { installFailingGpu } from '../../../../../test/failing-gpu.ts';
import { createSetting, genesis, peer } from '../../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { createEngine } from '../../../src/index.ts';
import { french } from '../../setting.ts';

test('Engine leaves a device that fails for the CPU, and remembers that while the conditions hold', async (t) => {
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
});

const hangingDrivers = { loads: 'hang()', runs: '{ run: hang }' };

for (const [when, session] of Object.entries(hangingDrivers))
  test(`Engine with auto trains on the CPU if a driver hangs while it ${when} the graph`, async (t) => {
    const driver = join(temporaryFolder(t), 'driver.mjs');
    writeFileSync(
      driver,
      `import { InferenceSession } from '${import.meta.resolve('onnxruntime-node')}';
      const { create } = InferenceSession;
      const hang = () => {
        process.send({ kind: 'trouble', trouble: 'hangs' });
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      };
      InferenceSession.create = async (model, options) =>
        options.executionProviders[0] === 'cuda' ? ${session} : create(model, options);`,
    );
    process.execArgv.push(`--import=${pathToFileURL(driver)}`);
    t.after(() => process.execArgv.pop());
    t.mock.timers.enable({ apis: ['setInterval'] });
    const onTrouble = (trouble: unknown) => trouble === 'hangs' && t.mock.timers.tick(600_000);
    const init = {
      ...createSetting(),
      self: peer(1),
      directory: temporaryFolder(t),
      data: [french],
      threads: 1,
    };
    rememberDevice(init, { wish: 'auto', name: 'cuda', reason: 'it was faster' });
    const engine = await createEngine({ ...init, niceness: 0, device: 'auto', onTrouble });
    t.after(() => engine.close().catch(() => undefined));
    const { device } = await engine.open(genesis);
    assert.match(`${device.name}: ${device.reason}`, /^cpu: cuda is not used: its driver timed out/);
    assert.equal((await engine.train({ steps: 1, round: 0 })).step, 1);
    assert.deepEqual(rememberedDevice(init), device);
  });

const faults = {
  hangs: [
    "process.send({ kind: 'trouble', trouble: 'hangs' }); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)",
    /^cuda is not used: its driver timed out after \d+ s$/,
  ],
  throws: [
    "throw new Error('cuda_call.cc:129 onnxruntime::CudaCall CUDA failure 2: out of memory')",
    /^cuda is not used: the GPU is out of memory$/,
  ],
  crashes: [
    "console.error('terminate called after throwing std::runtime_error'); process.exit(134)",
    /^the engine process crashed on cuda \(exit code 134\)$/,
  ],
} as const;

for (const [what, [fault, message]] of Object.entries(faults))
  test(`Engine whose GPU ${what} in training ends with a plain line, and the next uses the CPU`, async (t) => {
    const breakGpu = installFailingGpu(t, fault);
    t.mock.timers.enable({ apis: ['setInterval'] });
    const init = {
      ...createSetting(),
      self: peer(1),
      directory: temporaryFolder(t),
      data: [french],
      threads: 1,
      niceness: 0,
      device: 'auto' as const,
      onTrouble: (trouble: unknown) => trouble === 'hangs' && t.mock.timers.tick(3_600_000),
    };
    rememberDevice(init, { wish: 'auto', name: 'cuda', reason: 'it was faster' });
    const engine = await createEngine(init);
    t.after(() => engine.close().catch(() => undefined));
    await engine.open(genesis);
    await engine.train({ steps: 1, round: 0 });
    t.mock.timers.tick(3_600_000);
    await engine.train({ steps: 1, round: 0 });
    breakGpu();
    await assert.rejects(engine.train({ steps: 1, round: 0 }), { code: 'engine-died', message });
    assert.equal(rememberedDevice(init)?.name, 'cpu');
  });

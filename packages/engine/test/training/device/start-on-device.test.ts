import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { EngineError } from '@murmuration/base';
import { type DeviceChoice, type DeviceName, rememberedDevice } from '@murmuration/training';
import { createSetting, peer } from '../../../../../test/run-setting.ts';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { leaveDevice, startOnDevice } from '../../../src/child/start-on-device.ts';

const outOfMemory = new EngineError('the GPU is out of memory', { code: 'device-failed' });
const candidate = (name: DeviceName): DeviceChoice => ({ wish: 'auto', name, reason: 'it multiplies' });

/** Products of matrices are fastest on cuda, then dml, then webgpu. Their steps take the given time, or fail. */
function machine(t: TestContext, steps: Partial<Record<DeviceName, number | Error>>) {
  const own = { self: peer(1), directory: temporaryFolder(t), data: ['text'], threads: 1, niceness: 0 };
  const init = { ...createSetting(), ...own, device: 'auto' as const };
  const events: string[] = [];
  async function startProcess(device: DeviceChoice) {
    const step = steps[device.name];
    events.push(device.name);
    if (step instanceof Error) throw step;
    return {
      device: { ...device, ...(step && { stepMs: step }) },
      close: async () => void events.push('close'),
    };
  }
  const start = async (): Promise<DeviceChoice> => {
    events.length = 0;
    const rank = async () => [candidate('cuda'), candidate('dml'), candidate('webgpu')] as const;
    return (await startOnDevice(init, startProcess, rank)).device;
  };
  return { init, events, start };
}

test('startOnDevice takes the fastest step, with one process at a time, and measures once', async (t) => {
  const { events, start } = machine(t, { cuda: 30, dml: 10, webgpu: 20 });
  assert.equal((await start()).name, 'dml');
  assert.deepEqual(events, ['webgpu', 'close', 'dml', 'close', 'cuda', 'close', 'dml']);
  await start();
  assert.deepEqual(events, ['dml']);
});

test('startOnDevice keeps the process of the expected winner, and remembers why another failed', async (t) => {
  const { init, events, start } = machine(t, { cuda: 10, dml: outOfMemory, webgpu: 20 });
  assert.equal((await start()).name, 'cuda');
  assert.deepEqual(events, ['webgpu', 'close', 'dml', 'cuda']);
  assert.match(rememberedDevice(init)?.reason ?? '', /dml is not used: the GPU is out of memory/);
});

test('startOnDevice takes the next fastest device after each failure, and the CPU last', async (t) => {
  const steps: Parameters<typeof machine>[1] = { cuda: 10, dml: 30, webgpu: 20 };
  const { init, events, start } = machine(t, steps);
  leaveDevice(init, await start(), outOfMemory);
  assert.match((await start()).reason, /cuda is not used/);
  assert.deepEqual(events, ['webgpu']);
  Object.assign(steps, { webgpu: outOfMemory, dml: outOfMemory });
  await start();
  assert.deepEqual([events, rememberedDevice(init)?.name], [['webgpu', 'dml', 'cpu'], 'cpu']);
});

test("startOnDevice does not blame a device for the data's error", async (t) => {
  const { init, start } = machine(t, { webgpu: new EngineError('no such file', { code: 'bad-data-path' }) });
  await assert.rejects(start(), { code: 'bad-data-path' });
  assert.equal(rememberedDevice(init), undefined);
});

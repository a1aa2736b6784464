import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { test } from 'node:test';
import type { TrialResult } from '../../src/runtime/devices.ts';
import { measureDevices } from '../../src/trials/measure-devices.ts';
import { type DeviceFacts, factsHere, rankDevices, resolveDevice } from '../../src/trials/resolve-device.ts';
import { runTrial } from '../../src/trials/trial-process.ts';

/** A machine whose devices do as the table says; what it lacks is not offered. */
function machine(
  results: Readonly<Record<string, TrialResult>>,
  hasGraphics = true,
): DeviceFacts & { readonly attempts: string[] } {
  const attempts: string[] = [];
  return {
    backends: ['cpu', ...Object.keys(results)],
    hasGraphics,
    attempts,
    async attempt(device) {
      attempts.push(device);
      return results[device] as TrialResult;
    },
  };
}

const ran = (speed: number): TrialResult => ({ kind: 'ran', speed });
const failed = (reason: string): TrialResult => ({ kind: 'failed', reason });

test('resolveDevice auto takes the fastest that starts and is faster than the CPU, and says why', async () => {
  const facts = machine({ webgpu: ran(20), cuda: failed('no\n  library'), coreml: ran(0.5) });
  assert.deepEqual(await resolveDevice('auto', facts), {
    wish: 'auto',
    name: 'webgpu',
    reason:
      'webgpu multiplies matrices at 20.0 times the speed of the CPU; cuda failed to start: no library; ' +
      'coreml multiplies matrices at 0.50 times the speed of the CPU',
    speed: 20,
  });
  assert.deepEqual(facts.attempts, ['cuda', 'coreml', 'webgpu']);
  const nvidia = machine({ webgpu: ran(20), cuda: ran(30) });
  assert.equal((await resolveDevice('auto', nvidia)).name, 'cuda');
});

test('rankDevices keeps a slower backend as the next choice, with its adapter', async () => {
  const facts = machine({ dml: { kind: 'ran', speed: 1.6, adapter: 1 }, webgpu: ran(20), coreml: ran(1.4) });
  assert.deepEqual(
    (await rankDevices('auto', facts)).map(({ name, adapter }) => [name, adapter]),
    [
      ['webgpu', undefined],
      ['dml', 1],
    ],
  );
  assert.equal((await resolveDevice('dml', facts)).adapter, 1);
});

test('resolveDevice auto stays on the CPU where a driver only imitates, and tries nothing where there is none', async () => {
  const imitated = await resolveDevice('auto', machine({ webgpu: ran(0.02) }));
  assert.deepEqual([imitated.name, imitated.reason.includes('0.02 times')], ['cpu', true]);
  const bare = machine({ webgpu: ran(20) }, false);
  assert.deepEqual(await resolveDevice('auto', bare), {
    wish: 'auto',
    name: 'cpu',
    reason: 'no GPU found',
  });
  assert.deepEqual(bare.attempts, []);
  assert.equal((await resolveDevice('auto', machine({}))).name, 'cpu');
});

test('resolveDevice takes the device that is asked for if it starts, however slow', async () => {
  const facts = machine({ webgpu: ran(0.02) }, false);
  assert.deepEqual(await resolveDevice('webgpu', facts), {
    wish: 'webgpu',
    name: 'webgpu',
    reason: 'as requested',
  });
});

test('resolveDevice tells where CUDA’s files come from when they are missing', async () => {
  const reason = 'OrtSessionOptionsAppendExecutionProvider_Cuda: Failed to load shared library';
  const facts: DeviceFacts = {
    backends: ['cpu', 'cuda'],
    hasGraphics: true,
    attempt: async () => ({ kind: 'failed', reason }),
  };
  for (const wish of ['cuda', 'auto'] as const)
    assert.match((await resolveDevice(wish, facts)).reason, /ONNXRUNTIME_NODE_INSTALL=true/);
});

test('resolveDevice makes the CPU of what is not offered or does not start, in one line', async () => {
  const facts = machine({ webgpu: failed(`${'No adapter\n'.repeat(100)}`) });
  const [missing, broken] = [await resolveDevice('dml', facts), await resolveDevice('webgpu', facts)];
  assert.deepEqual(missing, {
    wish: 'dml',
    name: 'cpu',
    reason: 'onnxruntime has no dml backend on this system (available: cpu, webgpu)',
  });
  assert.equal(broken.name, 'cpu');
  assert.match(broken.reason, /^webgpu failed to start: No adapter/);
  assert.ok(broken.reason.length < 400 && !broken.reason.includes('\n'));
});

test('resolveDevice tries a real device in a process of its own', async () => {
  const before = process.env.VK_DRIVER_FILES;
  process.env.VK_DRIVER_FILES = '/nowhere.json';
  try {
    for (const wish of ['cuda', 'webgpu', 'dml', 'coreml', 'cpu'] as const) {
      const choice = await resolveDevice(wish);
      assert.equal(choice.wish, wish);
      assert.ok(choice.reason.length > 5);
      if (process.platform === 'linux') assert.equal(choice.name === 'cpu' || wish === 'cuda', true);
    }
  } finally {
    if (before === undefined) delete process.env.VK_DRIVER_FILES;
    else process.env.VK_DRIVER_FILES = before;
  }
});

test('resolveDevice cuts the reason of a driver that says much behind a word', async () => {
  const facts = machine({ webgpu: failed('No supported adapters. '.repeat(50)) });
  const { reason } = await resolveDevice('webgpu', facts);
  assert.match(reason, /^webgpu failed to start: (No supported adapters\. )+(No |No supported )?…$/);
  assert.ok(reason.length < 400);
});

test('measureDevices tries each device once, and reports its speed or its missing library', async () => {
  const facts = machine({
    cuda: failed('Failed to load library a.so with error: libcublasLt.so.13: cannot open shared object file'),
    dml: { kind: 'ran', speed: 3, gflops: 300 },
    webgpu: { kind: 'ran', speed: 2, gflops: 200 },
  });
  const { name, measured } = await measureDevices('auto', facts, {
    cards: async () => [{ name: 'RTX 4060', kind: 'discrete', memoryBytes: 8e9, driver: '560.94' }],
    step: async (device) =>
      device.name === 'dml'
        ? { kind: 'failed', reason: `cannot open ${homedir()}/weights` }
        : { kind: 'ran', stepMs: 3, cpuStepMs: 9, operatorsOnCpu: ['Cos', 'Sin'] },
  });
  assert.deepEqual([name, facts.attempts], ['dml', ['cuda', 'dml', 'webgpu']]);
  assert.match(
    measured.slice(0, 4).join('\n'),
    /^murmur .*, onnxruntime 1\..*\ncpu: .*\ngpu: RTX 4060, discrete, 8.0 GB, driver 560.94\ncuda .*libcublasLt.so.13: it needs CUDA 13/,
  );
  assert.deepEqual(measured.slice(4), [
    'dml: 300.0 GFLOPS in float32, 3.00 times the speed of the CPU',
    'dml: a LoRA step of a test model failed: cannot open ~/weights',
    'webgpu: 200.0 GFLOPS in float32, 2.00 times the speed of the CPU',
    "webgpu: a LoRA step of a test model gives the CPU's gradient, in 3 ms (CPU: 9 ms)",
    'webgpu leaves to the CPU some nodes of: Cos, Sin',
  ]);
});

test('resolveDevice words a C++ exception plainly, and measureDevices keeps an unknown one', async () => {
  const exception = (code: string) =>
    machine({
      dml: failed(`dml_provider_factory.cc(512)\\onnxruntime.dll!0617CBD0: Exception(1) tid(18c) ${code}`),
    });
  for (const [code, cause] of Object.entries({
    '887A0004': 'no GPU with a supported driver found',
    '887A0006': 'the GPU was reset or removed',
    '8007000E': 'the GPU is out of memory',
    '80004005': 'the GPU driver reported an error',
  }))
    assert.equal((await resolveDevice('auto', exception(code))).reason, `dml failed to start: ${cause}`);
  assert.match((await measureDevices('auto', exception('80004005'))).measured.join(), /80004005/);
});

test('measureDevices lists the versions without a GPU', async () => {
  const { measured } = await measureDevices('auto', machine({ webgpu: ran(2) }, false));
  assert.match(measured.join('\n'), /^murmur .*, onnxruntime .*\ncpu: /);
});

test('factsHere offers CUDA without an NVIDIA card only on request', {
  skip:
    `${process.platform} ${process.arch}` !== 'linux x64' || ['/dev/nvidiactl', '/dev/dxg'].some(existsSync),
}, async () => {
  const [auto, cuda] = [await factsHere('auto'), await factsHere('cuda')];
  assert.deepEqual([auto.backends.includes('cuda'), cuda.backends.includes('cuda')], [false, true]);
});

test('runTrial names its time limit and a remedy', async () => {
  const result = await runTrial({ kind: 'products', device: 'webgpu', size: 64 }, 1);
  assert.match(JSON.stringify(result), /timed out after 0 s: close busy programs/);
});

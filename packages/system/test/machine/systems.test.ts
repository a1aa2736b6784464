import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createMacos } from '../../src/machine/systems/macos.ts';
import {
  type BindNative,
  bindNative,
  type NativeFunction,
} from '../../src/machine/systems/native-function.ts';
import { thisSystem } from '../../src/machine/systems/this-system.ts';
import { createWindows } from '../../src/machine/systems/windows.ts';

const libraryOf =
  (functions: Record<string, (...values: never[]) => unknown>): BindNative =>
  (_, prototype) =>
    functions[/(\w+)\(/.exec(prototype)?.[1] as string] as NativeFunction;

test('thisSystem agrees with Node on this process, and throws for one that is gone', () => {
  const kept = Buffer.alloc(200e6, 'not zero');
  const { userCPUTime, systemCPUTime } = process.resourceUsage();
  const ratios = [
    thisSystem.memoryBytes(process.pid) / process.memoryUsage.rss(),
    (1_000 * thisSystem.cpuMs(process.pid)) / (userCPUTime + systemCPUTime),
  ];
  assert.ok(
    ratios.every((ratio) => ratio > 0.5 && ratio < 3),
    `${ratios} with ${kept.length} bytes`,
  );
  assert.throws(() => thisSystem.memoryBytes(2 ** 30));
  assert.throws(() => thisSystem.cpuMs(2 ** 30));
});

test('bindNative loads at the first call, and passes typed arrays', {
  skip: process.platform !== 'linux',
}, () => {
  const exponent = new Int32Array(1);
  assert.equal(bindNative('libm.so.6', 'double frexp(double, _Out_ void *)')(8, exponent), 0.5);
  assert.equal(exponent[0], 4);
  assert.throws(bindNative('missing.so', 'int missing()'));
});

test('createWindows distinguishes battery, mains, a desktop and an unknown power source', () => {
  const isOnBattery = (...bytes: number[]) =>
    createWindows(
      libraryOf({ GetSystemPowerStatus: (status: Uint8Array) => status.set(bytes) }),
    ).isOnBattery();
  assert.deepEqual([isOnBattery(0, 1), isOnBattery(1, 8), isOnBattery(255, 128)], [true, false, false]);
  assert.throws(() => isOnBattery(255, 255), /power source/);
  assert.throws(() => isOnBattery(), /power source/);
});

test('createWindows keeps the system awake until the last peer releases it', () => {
  const states: number[] = [];
  const windows = createWindows(
    libraryOf({ SetThreadExecutionState: (state: number) => states.push(state) }),
  );
  for (const release of [windows.keepAwake(), windows.keepAwake()]) release();
  assert.deepEqual(states, [0x8000_0001, 0x8000_0001, 0x8000_0001, 0x8000_0000]);
});

test('createMacos converts Mach ticks, and is on battery also before there is an estimate', () => {
  const estimates = [-2, -1, 3_600];
  const macos = createMacos(
    libraryOf({
      IOPSGetTimeRemainingEstimate: () => estimates.shift(),
      mach_timebase_info: (timebase: Uint32Array) => timebase.set([125, 3]),
      proc_listchildpids: (_: number, pids: Int32Array) => pids.set([8, 9]),
      proc_pid_rusage(pid: number, _: number, usage: BigUint64Array) {
        usage.set([1n, 1n, 24_000_000n, 12_000_000n, 1n, 1n, 1n, 1n, 1n, 5_000n]);
        return pid === 7 ? 0 : -1;
      },
    }),
  );
  assert.deepEqual([macos.isOnBattery(), macos.isOnBattery(), macos.isOnBattery()], [false, true, true]);
  assert.deepEqual([macos.cpuMs(7), macos.memoryBytes(7), macos.childrenOf(7)], [1_500, 5_000, [8, 9]]);
  assert.throws(() => macos.cpuMs(8));
});

/** Layouts and constants are those of `winbase.h`, `winnt.h` and `psapi.h`, on 64-bit Windows. */
import type { BindNative, NativeFunction } from './native-function.ts';
import type { System } from './system.ts';

/** `SYSTEM_POWER_STATUS` begins with the bytes `ACLineStatus` and `BatteryFlag`. */
const power = { bytes: 12, offline: 0, unknown: 255, noBattery: 128 } as const;
/** `PROCESS_MEMORY_COUNTERS` in 64-bit words. */
const memory = { words: 9, workingSet: 2 } as const;
const executionState = { continuous: 0x8000_0000, systemRequired: 1 } as const;
const queryLimitedInformation = 0x1000;
/** A `FILETIME` counts 100 ns. */
const ticksPerMs = 10_000;

export function createWindows(bind: BindNative): System {
  const kernel = (prototype: string): NativeFunction => bind('kernel32.dll', prototype);
  const readPower = kernel('int GetSystemPowerStatus(_Out_ void *)');
  const openProcess = kernel('intptr_t OpenProcess(uint32_t, int, uint32_t)');
  const closeHandle = kernel('int CloseHandle(intptr_t)');
  const readMemory = kernel('int K32GetProcessMemoryInfo(intptr_t, _Out_ void *, uint32_t)');
  const readTimes = kernel(
    'int GetProcessTimes(intptr_t, _Out_ void *, _Out_ void *, _Out_ void *, _Out_ void *)',
  );
  const setExecutionState = kernel('uint32_t SetThreadExecutionState(uint32_t)');
  /** All peers of a thread share its execution state. */
  let holders = 0;

  function query(pid: number, read: NativeFunction, ...values: Parameters<NativeFunction>): void {
    const handle = openProcess(queryLimitedInformation, 0, pid);
    const isRead = handle && read(handle, ...values);
    if (handle) closeHandle(handle);
    if (!isRead) throw new Error(`Windows does not report on process ${pid}`);
  }

  function addHolders(count: number): void {
    holders += count;
    setExecutionState(executionState.continuous + (holders > 0 ? executionState.systemRequired : 0));
  }

  return {
    isOnBattery() {
      const status = new Uint8Array(power.bytes).fill(power.unknown);
      readPower(status);
      const [line, battery] = status;
      if (battery === power.noBattery) return false;
      if (line === power.unknown) throw new Error('Windows does not report the power source');
      return line === power.offline;
    },
    memoryBytes(pid) {
      const counters = new BigUint64Array(memory.words);
      query(pid, readMemory, counters, counters.byteLength);
      return Number(counters[memory.workingSet]);
    },
    cpuMs(pid) {
      const [unused, system, user] = [new BigUint64Array(1), new BigUint64Array(1), new BigUint64Array(1)];
      query(pid, readTimes, unused, unused, system, user);
      return (Number(system[0]) + Number(user[0])) / ticksPerMs;
    },
    // An engine's only child is an external trainer, which does not run on Windows.
    childrenOf: () => [],
    keepAwake() {
      addHolders(1);
      return () => addHolders(-1);
    },
  };
}

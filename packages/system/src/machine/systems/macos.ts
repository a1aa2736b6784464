/** Layouts and constants are those of `sys/resource.h`, `libproc.h` and `IOPowerSources.h`. */
import { childrenMax } from '../defaults.ts';
import { startInhibitor } from './inhibitor.ts';
import type { BindNative } from './native-function.ts';
import type { System } from './system.ts';

const libSystem = '/usr/lib/libSystem.B.dylib';
const ioKit = '/System/Library/Frameworks/IOKit.framework/IOKit';

/** `kIOPSTimeRemainingUnlimited`: external power. */
const unlimited = -2;

/** `rusage_info_v1` in 64-bit words. The times include ended children; the footprint is what Activity Monitor shows. */
const rusage = { flavor: 1, words: 18, times: [2, 3, 12, 13], footprint: 9 } as const;

export function createMacos(bind: BindNative): System {
  const timeRemaining = bind(ioKit, 'double IOPSGetTimeRemainingEstimate()');
  const readUsage = bind(libSystem, 'int proc_pid_rusage(int, int, _Out_ void *)');
  const listChildren = bind(libSystem, 'int proc_listchildpids(int, _Out_ void *, int)');
  const readTimebase = bind(libSystem, 'int mach_timebase_info(_Out_ void *)');

  function usageOf(pid: number): BigUint64Array {
    const usage = new BigUint64Array(rusage.words);
    if (readUsage(pid, rusage.flavor, usage) !== 0)
      throw new Error(`macOS does not report on process ${pid}`);
    return usage;
  }

  return {
    isOnBattery: () => timeRemaining() !== unlimited,
    memoryBytes: (pid) => Number(usageOf(pid)[rusage.footprint]),
    cpuMs(pid) {
      const usage = usageOf(pid);
      const ticks = rusage.times.reduce((sum: number, word) => sum + Number(usage[word]), 0);
      // A tick is 125/3 ns on Apple silicon.
      const timebase = Uint32Array.of(1, 1);
      readTimebase(timebase);
      return (ticks * Number(timebase[0])) / Number(timebase[1]) / 1e6;
    },
    childrenOf(pid) {
      const pids = new Int32Array(childrenMax);
      listChildren(pid, pids, pids.byteLength);
      return [...pids.filter(Boolean)];
    },
    keepAwake: () => startInhibitor('/usr/bin/caffeinate', ['-i']),
  };
}

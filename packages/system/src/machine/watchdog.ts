import { watchdogTickMs } from './defaults.ts';

export interface Watchdog {
  /** Grants the whole time again. */
  refresh(): void;
  stop(): void;
}

/**
 * A timeout that leaves out the time in which this process is suspended. On Windows and macOS a `setTimeout` includes
 * the machine's sleep, and so would end healthy work on waking. An interval does not repeat the ticks that it missed.
 */
export function startWatchdog(timeoutMs: number, onTimeout: () => void): Watchdog {
  const ticksMax = Math.max(1, Math.ceil(timeoutMs / watchdogTickMs));
  let ticks = 0;
  const timer = setInterval(() => {
    if (++ticks !== ticksMax) return;
    clearInterval(timer);
    onTimeout();
  }, timeoutMs / ticksMax);
  return {
    refresh() {
      ticks = 0;
      timer.refresh();
    },
    stop: () => clearInterval(timer),
  };
}

/** What Node does not offer of an operating system. A probe starts no process, and throws if it has no answer. */
export interface System {
  isOnBattery(): boolean;
  /** The physical memory of a process. */
  memoryBytes(pid: number): number;
  /** The user and system time of a process. */
  cpuMs(pid: number): number;
  /** The running processes that it has started, such as a trainer. */
  childrenOf(pid: number): readonly number[];
  /** Prevents idle sleep until the returned function is called, or this process ends in any way. */
  keepAwake(): () => void;
}

/** The result of a probe, or `undefined` if it has none. */
export function answerOf<Answer>(probe: () => Answer): Answer | undefined {
  try {
    return probe();
  } catch {
    return undefined;
  }
}

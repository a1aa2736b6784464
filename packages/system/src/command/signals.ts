import { exitCodes } from './exit-codes.ts';

const exitCodeOf = {
  SIGINT: exitCodes.interrupted,
  SIGBREAK: exitCodes.interrupted,
  SIGHUP: exitCodes.hungUp,
  SIGTERM: exitCodes.terminated,
} as const;

type StopSignal = keyof typeof exitCodeOf;
const stopSignals = Object.keys(exitCodeOf) as StopSignal[];

/** For closing sockets and files. SIGTERM comes from a service manager, which has more patience than a person. */
const stopTimeoutMs: Readonly<Record<StopSignal, number>> = {
  SIGINT: 2_000,
  SIGBREAK: 2_000,
  SIGHUP: 2_000,
  SIGTERM: 25_000,
};

/**
 * Under an old Node, `bin/murmur.js` runs this process and passes signals on, except a terminal's Ctrl-C. A signal to all
 * processes, as Slurm and `timeout` send it, then arrives twice within this time.
 */
const echoMs = 1_000;
const mayEcho = (signal: StopSignal): boolean =>
  process.channel !== undefined && !(signal === 'SIGINT' && process.stdin.isTTY);

export interface SignalWatch {
  /** Gives the signals back to Node. */
  dispose(): void;
}

/** A progress line erases the terminal's last row when it is redrawn, so that row is left empty. */
const tellError = (line: string): void => {
  process.stderr.write(`${line}\n${process.stderr.isTTY ? '\n' : ''}`);
};

/**
 * On the first Ctrl-C (or Ctrl-Break, SIGTERM, SIGHUP) calls `stop`; on the second, or after `stopTimeoutMs`, ends the process at once.
 * That time does not run while `isSaving`: the engine has its own watchdog. The exit code is 128 + the signal's number,
 * unless the command sets another one after a clean stop. `tell` prints to standard error unless given.
 */
export function stopOnSignals(
  stop: () => unknown,
  tell: (line: string) => void = tellError,
  isSaving: () => boolean = () => false,
): SignalWatch {
  let isStopping = false;
  let echoUntilMs = 0;
  let deadline: NodeJS.Timeout | undefined;

  const onSignal = (signal: StopSignal): void => {
    const exitCode = exitCodeOf[signal];
    if (performance.now() < echoUntilMs) {
      echoUntilMs = 0;
      return;
    }
    // A terminal that closes sends it twice: through the shell, and through the kernel.
    if (isStopping && signal === 'SIGHUP') return;
    if (isStopping) process.exit(exitCode);
    isStopping = true;
    // The same signal may have ended the reader: the terminal, or `tee`.
    for (const output of [process.stdout, process.stderr])
      output.removeAllListeners('error').on('error', () => undefined);
    if (mayEcho(signal)) echoUntilMs = performance.now() + echoMs;
    process.exitCode = exitCode;
    tell('stopping; press Ctrl-C again to force quit');
    const timeoutMs = stopTimeoutMs[signal];
    const wait = (wasSaving: boolean): void => {
      deadline = setTimeout(() => {
        if (wasSaving || isSaving()) return wait(isSaving());
        tell(`not stopped within ${timeoutMs / 1_000} s, exiting now`);
        process.exit(exitCode);
      }, timeoutMs);
      deadline.unref();
    };
    wait(false);
    Promise.resolve()
      .then(stop)
      .catch((error: unknown) => {
        console.error(error);
        process.exit(exitCode);
      });
  };

  for (const signal of stopSignals) process.on(signal, onSignal);
  return {
    dispose() {
      clearTimeout(deadline);
      for (const signal of stopSignals) process.off(signal, onSignal);
    },
  };
}

/** Runs work that Ctrl-C aborts. What it throws after that is not reported. */
export async function untilInterrupted(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const stopping = new AbortController();
  const signals = stopOnSignals(() => stopping.abort());
  try {
    await work(stopping.signal);
  } catch (error) {
    if (!stopping.signal.aborted) throw error;
  } finally {
    signals.dispose();
  }
}

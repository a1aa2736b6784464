import { exitCodes } from '../exit-codes.ts';

const exitCodeOf = {
  SIGINT: exitCodes.interrupted,
  SIGHUP: exitCodes.hungUp,
  SIGTERM: exitCodes.terminated,
} as const;

type StopSignal = keyof typeof exitCodeOf;
const stopSignals = Object.keys(exitCodeOf) as StopSignal[];

/**
 * A clean stop closes sockets and writes a checkpoint. Whoever pressed Ctrl-C waits no longer than 2 s. SIGTERM comes from
 * a service manager, which has more patience: the engine takes up to 20 s for a large model's checkpoint.
 */
const stopTimeoutMs: Readonly<Record<StopSignal, number>> = { SIGINT: 2_000, SIGHUP: 2_000, SIGTERM: 25_000 };

/** A large model's trainer ends its step, gives all parameters back and keeps its optimizer. */
const longStopTimeoutMs = 60_000;

export interface SignalWatch {
  /** Gives the signals back to Node. */
  dispose(): void;
}

const tellError = (line: string): void => {
  process.stderr.write(`${line}\n`);
};

/**
 * On the first Ctrl-C (or SIGTERM, SIGHUP) calls `stop`, which has `stopTimeoutMs`, or a minute where it `takesLong`; on the second, or when the time is over, ends the process at once. The exit code is 128 + the signal's number, unless the command sets another one after a
 * clean stop. Where lines are drawn in place, `tell` says so among them; without it standard error does.
 */
export function stopOnSignals(
  stop: () => unknown,
  tell: (line: string) => void = tellError,
  takesLong: () => boolean = () => false,
): SignalWatch {
  let isStopping = false;
  let deadline: NodeJS.Timeout | undefined;

  const onSignal = (signal: StopSignal): void => {
    const exitCode = exitCodeOf[signal];
    if (isStopping) process.exit(exitCode);
    isStopping = true;
    process.exitCode = exitCode;
    tell('stopping; press Ctrl-C again to force quit');
    const timeoutMs = takesLong() ? longStopTimeoutMs : stopTimeoutMs[signal];
    deadline = setTimeout(() => {
      tell(`not stopped within ${timeoutMs / 1_000} s, exiting now`);
      process.exit(exitCode);
    }, timeoutMs);
    deadline.unref();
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

/** Runs work that Ctrl-C aborts, and then ends the process, once the work has cleaned up. */
export async function orExit<Result>(work: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
  let outcome: { readonly result: Result } | undefined;
  await untilInterrupted(async (signal) => {
    const result = await work(signal);
    if (!signal.aborted) outcome = { result };
  });
  return outcome ? outcome.result : process.exit();
}

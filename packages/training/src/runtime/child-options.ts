import { getCompileCacheDir } from 'node:module';
import { youngObjectsMiB } from '../defaults.ts';
import { withoutTelemetry } from './telemetry.ts';

/** On Linux, glibc then asks for transparent huge pages. Page faults are otherwise a fifth of an engine's start. */
const hugePages = { GLIBC_TUNABLES: 'glibc.malloc.hugetlb=1' };

/** A job scheduler's SIGUSR1 reaches all processes. */
const withoutInspector = '--disable-sigusr1';

/** How a child process that loads onnxruntime is started: to be spread into the options of `fork`. */
export const childSettings = (): { execArgv: string[]; env: NodeJS.ProcessEnv; windowsHide: boolean } => ({
  // It gets a console of its own: a window that closes ends its processes before the peer can request a checkpoint.
  windowsHide: true,
  execArgv: [withoutInspector, ...childOptions(process.execArgv)],
  env: { NODE_COMPILE_CACHE: getCompileCacheDir(), ...hugePages, ...process.env, ...withoutTelemetry },
});

/**
 * Node's options for the child: little room for young objects, then the parent's, without a script on the command line
 * and what goes with tests and debuggers.
 */
export function childOptions(execArgv: readonly string[]): string[] {
  const isScript = (option: string | undefined): boolean => /^(-e|-p|-pe|--eval|--print)$/.test(option ?? '');
  const own = execArgv.filter(
    (option, index) =>
      !isScript(option) &&
      !isScript(execArgv[index - 1]) &&
      !/^--(input-type|eval|print|test|inspect|watch)/.test(option),
  );
  return [`--max-semi-space-size=${youngObjectsMiB}`, ...own];
}

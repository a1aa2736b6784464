/** The command `murmur` as a simulated process, with output, signals and an exit code of its own. It has no terminal. */
import { Console } from 'node:console';
import { Readable, Writable } from 'node:stream';
import type { Process } from './process.ts';
import type { SystemCalls } from './system-calls.ts';

/** What each command finds in the globals `process` and `console`. */
const globalsOf = new WeakMap<Process, { process: object; console: Console }>();

export function simulateGlobals(calls: SystemCalls): void {
  for (const name of ['process', 'console'] as const) {
    const real = globalThis[name];
    calls.replaceValue(globalThis, name, (caller) => globalsOf.get(caller)?.[name] ?? real);
  }
}

export async function runCommand(
  child: Process,
  argv: readonly string[],
  print: (stream: 'stdout' | 'stderr', chunk: Buffer) => void,
): Promise<void> {
  const [stdout, stderr] = (['stdout', 'stderr'] as const).map(
    (name) =>
      new Writable({
        write(chunk, _, done) {
          print(name, chunk);
          done();
        },
      }),
  ) as [Writable, Writable];
  const { signals } = child;
  const own = {
    argv: [process.execPath, ...argv],
    channel: undefined,
    stdin: Readable.from([]),
    stdout,
    stderr,
    exitCode: undefined,
    exit: (code = process.exitCode ?? 0) => child.kill(code),
    on: signals.on.bind(signals),
    off: signals.off.bind(signals),
  };
  globalsOf.set(child, {
    process: Object.create(process, Object.getOwnPropertyDescriptors(own)),
    console: new Console(stdout, stderr),
  });
  const { main } = await import('../../packages/cli/src/entry.ts');
  const code = await main(argv.slice(1));
  child.after(0, () => child.kill(code));
}

/** The command `murmur` as a process of its own, for tests that speak to it as a shell or a script would. */
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

/** The command of this clone, as `npm run murmur` starts it. */
const murmurOfClone: string = fileURLToPath(new URL('../bin/murmur.js', import.meta.url));

/** The file that Node starts. `npm test` passes the bundle that users install, which starts three times as fast. */
export const murmur: string = process.env.MURMURATION_TEST_COMMAND ?? murmurOfClone;

export interface Exit {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * A stop after Ctrl-C is cut off after 2 s, which a busy machine may need. This module postpones the timers that signal
 * handlers set, so that a test sees how the stop itself ends. `terminal/signals.test.ts` tests the deadline.
 */
const withoutStopDeadline = `data:text/javascript,${encodeURIComponent(`
  const { emit } = process;
  const { setTimeout } = globalThis;
  process.emit = function (name, ...values) {
    if (name !== 'SIGINT' && name !== 'SIGHUP') return emit.call(this, name, ...values);
    globalThis.setTimeout = (late) => setTimeout(late, 120_000);
    try {
      return emit.call(this, name, ...values);
    } finally {
      globalThis.setTimeout = setTimeout;
    }
  };`)}`;

/** Peers train on battery, too: whoever runs the tests may have nothing else. */
export function startMurmur(args: readonly string[]): ChildProcess {
  const trains = args[0] === 'start' || args[0] === 'join';
  const all = trains ? [...args, '--on-battery'] : args;
  return spawn(process.execPath, [`--import=${withoutStopDeadline}`, murmur, ...all], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
}

/** What a process said, once it has ended. */
export function exitOf(child: ChildProcess): Promise<Exit> {
  let [stdout, stderr] = ['', ''];
  child.stdout?.on('data', (data: Buffer) => {
    stdout += data.toString();
  });
  child.stderr?.on('data', (data: Buffer) => {
    stderr += data.toString();
  });
  return new Promise((resolve, reject) =>
    child.once('close', (code) => {
      const [failure] = /A listener for the event.*/s.exec(stdout + stderr) ?? [];
      return failure ? reject(new Error(failure)) : resolve({ code, stdout, stderr });
    }),
  );
}

export const runMurmur = (...args: string[]): Promise<Exit> => exitOf(startMurmur(args));

type Line = Record<string, unknown>;

/** Resolves with the first JSON line that this accepts. */
export function lineOf(child: ChildProcess, accepts: (line: Line) => boolean): Promise<Line> {
  return new Promise((resolve, reject) => {
    if (!child.stdout) return reject(new Error('no output to read'));
    createInterface({ input: child.stdout }).on('line', (text) => {
      const line = JSON.parse(text) as Line;
      if (accepts(line)) resolve(line);
    });
    let errors = '';
    child.stderr?.on('data', (data: Buffer) => {
      errors += data.toString();
    });
    child.once('close', (code) => reject(new Error(`ended with code ${code} before that line: ${errors}`)));
  });
}

export const isKind =
  (kind: string) =>
  (line: Line): boolean =>
    line.kind === kind;

/**
 * A program and all that it starts. `torchrun` gives each of its ranks a session of its own, so no group of processes has
 * them all. But they inherit the environment, in which our socket's path is: whoever has it there belongs to us, also what
 * an earlier life has left that was killed.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { endMs, goneEveryMs, lastWordsMs } from './defaults.ts';
import { TrainerError } from './errors.ts';
import type { OutputLog } from './output-log.ts';

/** The variable that says where the peer listens. */
const socketVariable = 'MURMURATION_TRAINER';

/** Processes that were started with this socket; only Linux tells. */
function processesWith(socket: string): number[] {
  let ids: number[];
  try {
    ids = readdirSync('/proc').map(Number).filter(Number.isInteger);
  } catch {
    return [];
  }
  const entry = `${socketVariable}=${socket}`;
  return ids.filter((id) => {
    try {
      return id !== process.pid && readFileSync(`/proc/${id}/environ`, 'utf8').split('\0').includes(entry);
    } catch {
      return false;
    }
  });
}

/** Nothing happens to one that is gone. */
function signalTo(id: number, signal: NodeJS.Signals): void {
  try {
    process.kill(id, signal);
  } catch {
    // It has ended.
  }
}

/** Ends what an earlier life of the peer has left running. */
export function endLeftProcesses(socket: string): void {
  for (const id of processesWith(socket)) signalTo(id, 'SIGKILL');
}

export interface Program {
  /** Resolves with how it ended. */
  readonly ended: Promise<string>;
  /** Ends it and all that it has started: first by a request, then by force. */
  end(): Promise<void>;
  /** By force, before this returns. */
  kill(): void;
}

export interface ProgramInit {
  /** The program, then its arguments. */
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>> | undefined;
  readonly socket: string;
  readonly log: OutputLog;
}

const wait = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

function started(child: ChildProcess, program: string): Promise<void> {
  return new Promise((resolve, reject) => {
    child.once('spawn', resolve);
    child.once('error', (cause: NodeJS.ErrnoException) => {
      const why =
        cause.code === 'ENOENT'
          ? `program not found. ${/^pytorch$/i.test(program) ? 'The bundled trainer is named torch.' : 'Install it, or check its name and path.'}`
          : cause.code === 'EACCES'
            ? 'permission denied. Make it executable with chmod +x'
            : cause.message;
      reject(
        new TrainerError(
          `The peer cannot start ${program}: ${why}`,
          { code: 'not-started', program },
          { cause },
        ),
      );
    });
  });
}

/** Throws `TrainerError` `not-started`. */
export async function startProgram(init: ProgramInit): Promise<Program> {
  const { command, environment, socket, log } = init;
  const [program = '', ...words] = command;
  if (program === '')
    throw new TrainerError('The trainer command is empty. Specify a program.', { code: 'not-started' });
  const child = spawn(program, words, {
    env: { ...process.env, ...environment, [socketVariable]: socket },
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', log.take);
  const failure = started(child, program);
  let isOver = false;
  const killGroup = (): void => signalTo(-(child.pid as number), 'SIGKILL');
  const ended = new Promise<string>((resolve) => {
    child.once('exit', (exitCode, signal) => {
      killGroup();
      isOver = true;
      const end = (): void => resolve(signal ?? `exit code ${exitCode}`);
      // Its last words may still be on their way, and one of its children may hold the line for ever.
      child.once('close', end);
      setTimeout(end, lastWordsMs).unref();
    });
  });
  await failure;
  /** A group may have a new owner once all in it are gone. */
  const kill = (): void => {
    if (!isOver) killGroup();
    for (const id of processesWith(socket)) signalTo(id, 'SIGKILL');
  };
  process.once('exit', kill);
  return {
    ended,
    kill,
    async end() {
      if (!isOver) signalTo(child.pid as number, 'SIGTERM');
      for (let waited = 0; waited < endMs; waited += goneEveryMs) {
        if (isOver && processesWith(socket).length === 0) break;
        await wait(goneEveryMs);
      }
      kill();
      process.off('exit', kill);
    },
  };
}

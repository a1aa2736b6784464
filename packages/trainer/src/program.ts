/**
 * A program and all that it starts. `torchrun` gives each of its ranks a session of its own, so no group of processes has
 * them all. But they inherit the environment, in which our socket's path is: whoever has it there belongs to us, also what
 * an earlier life has left that was killed.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { accessSync, constants, existsSync, readFileSync } from 'node:fs';
import { delimiter, resolve } from 'node:path';
import { answerOf, namesIn } from '@murmuration/system';
import { endMs, goneEveryMs, lastWordsMs, trainerLimits } from './defaults.ts';
import { TrainerError } from './errors.ts';
import type { OutputLog } from './output-log.ts';
import type { TrainerCommand } from './trainer-command.ts';

/** The variable that says where the peer listens. */
const socketVariable = 'MURMURATION_TRAINER';

/** A peer may itself be one task of `srun`. The other tasks are not ranks of its trainer. */
const outsideSlurmStep = { SLURM_STEP_NUM_TASKS: undefined };

/** Processes that were started with this socket; only Linux tells. */
function processesWith(socket: string): number[] {
  const hasSocket = (id: number): boolean =>
    readFileSync(`/proc/${id}/environ`, 'utf8').split('\0').includes(`${socketVariable}=${socket}`);
  return namesIn('/proc')
    .map(Number)
    .filter((id) => Number.isInteger(id) && id !== process.pid && answerOf(() => hasSocket(id)));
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

export interface ProgramInit extends TrainerCommand {
  readonly socket: string;
  readonly log: OutputLog;
}

const wait = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

function notStarted(program: string, cause: NodeJS.ErrnoException): never {
  const why =
    cause.code === 'ENOENT'
      ? `program not found. ${/^pytorch$/i.test(program) ? 'The bundled trainer is named torch.' : 'Install it, or check its name and path.'}`
      : cause.code === 'EACCES'
        ? 'permission denied. Make it executable with chmod +x'
        : cause.message;
  throw new TrainerError(
    `The peer cannot start ${program}: ${why}`,
    { code: 'not-started', program },
    { cause },
  );
}

const isExecutable = (program: string): boolean =>
  (program.includes('/') ? [''] : (process.env.PATH ?? '').split(delimiter)).some((folder) => {
    try {
      accessSync(resolve(folder, program), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });

/**
 * `torchrun` dies of SIGUSR1 unless it inherits that the signal is ignored, which Node cannot pass on. Debian's `sh` would
 * drop exported functions, such as a cluster's `module`.
 */
const ignoringSigusr1 = (command: readonly string[]): string[] => [
  existsSync('/bin/bash') ? '/bin/bash' : '/bin/sh',
  ...['-c', 'trap "" USR1; exec "$@"', 'sh', ...command],
];

/** Throws `TrainerError` `not-started`. */
export async function startProgram(init: ProgramInit): Promise<Program> {
  const { command, environment, socket, log } = init;
  const [program = ''] = command;
  if (program === '')
    throw new TrainerError('The trainer command is empty. Specify a program.', { code: 'not-started' });
  const isBundled = command.includes('murmuration_trainer');
  const [file = '', ...words] = isBundled && isExecutable(program) ? ignoringSigusr1(command) : command;
  const child = spawn(file, words, {
    env: { ...process.env, ...(isBundled && outsideSlurmStep), ...environment, [socketVariable]: socket },
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', log.take);
  let isOver = false;
  const killGroup = (): void => signalTo(-(child.pid as number), 'SIGKILL');
  const whileRunning = async (ms: number, isRunning = (): boolean => false): Promise<void> => {
    const endsMs = performance.now() + ms;
    while (performance.now() < endsMs && (isRunning() || processesWith(socket).length > 0))
      await wait(goneEveryMs);
  };
  const ended = new Promise<string>((resolve) => {
    const closed = new Promise((close) => child.once('close', close));
    child.once('exit', async (exitCode, signal) => {
      // At a job's end, a launcher script dies of the signal at which its ranks begin to save.
      if (isBundled && signal === 'SIGTERM') await whileRunning(trainerLimits.closeMs);
      killGroup();
      isOver = true;
      const end = (): void => resolve(signal ?? `exit code ${exitCode}`);
      // Its last words may still be on their way, and one of its children may hold the line for ever.
      void closed.then(end);
      setTimeout(end, lastWordsMs).unref();
    });
  });
  await once(child, 'spawn').catch((error) => notStarted(program, error));
  /** A group may have a new owner once all in it are gone. */
  const kill = (): void => {
    if (!isOver) killGroup();
    endLeftProcesses(socket);
  };
  process.once('exit', kill);
  return {
    ended,
    kill,
    async end() {
      if (!isOver) signalTo(child.pid as number, 'SIGTERM');
      await whileRunning(endMs, () => !isOver);
      kill();
      process.off('exit', kill);
    },
  };
}

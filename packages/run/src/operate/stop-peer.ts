import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { second } from '@murmuration/base';
import { processUsing, requestStop, takeStopRequest } from '@murmuration/store';
import { RunError } from '../errors.ts';
import { hungMs, stopAnswerMs, stopPollMs, stopWaitMs } from './defaults.ts';

interface StopComponents {
  sleep(ms: number): Promise<void>;
  kill(pid: number, signal: NodeJS.Signals): void;
}

function kill(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

const system: StopComponents = { sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)), kill };

const writeTimesIn = (folder: string): string =>
  (existsSync(folder) ? readdirSync(folder) : [])
    .map((name) => statSync(join(folder, name), { throwIfNoEntry: false })?.mtimeMs)
    .join();

/**
 * Sends SIGINT after `answerMs` without an answer. Repeats the request, since a peer answers as long
 * as it saves. Counts polls, so that a suspended machine loses no time.
 */
export async function stopHolder(
  directory: string,
  answerMs: number = stopAnswerMs,
  { sleep, kill }: StopComponents = system,
): Promise<void> {
  const pid = processUsing(directory);
  if (pid === undefined) return;
  let [aliveMs, isSignaled, written] = [0, false, ''];
  try {
    for (let waitedMs = 0; processUsing(directory) === pid; waitedMs += stopPollMs) {
      if (waitedMs > stopWaitMs)
        throw new RunError(`Process ${pid} did not stop within ${stopWaitMs / second} s.`, {
          code: 'not-stopped',
          pid,
        });
      const before = written;
      if (isSignaled) written = writeTimesIn(join(directory, 'engine'));
      if (requestStop(directory) || written !== before) aliveMs = waitedMs;
      if (waitedMs - aliveMs >= (isSignaled ? hungMs : answerMs)) {
        kill(pid, isSignaled ? 'SIGKILL' : 'SIGINT');
        [aliveMs, isSignaled] = [waitedMs, true];
      }
      await sleep(stopPollMs);
    }
  } finally {
    takeStopRequest(directory);
  }
}

/**
 * Stops a data directory's peer, if it is running, as Ctrl-C does, and waits for its checkpoint. An unresponsive peer
 * is killed. Throws `RunError` `not-stopped`.
 */
export function stopPeer(directory: string): Promise<void> {
  return stopHolder(directory, process.platform === 'win32' ? stopAnswerMs : 0);
}

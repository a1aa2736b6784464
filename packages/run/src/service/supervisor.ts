/**
 * What the Task Scheduler lacks: a log, and a restart after a failure. The supervisor locks a folder of its own, so
 * `stopHolder` stops it like a peer, also between two starts.
 */
import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { second } from '@murmuration/base';
import { lockFolder, takeStopRequest } from '@murmuration/store';
import { logBytesMax, restartSeconds, supervisorPollMs } from './defaults.ts';

export const supervisorFolder = (store: string): string => join(store, 'service');
export const supervisorLog = (store: string): string => join(supervisorFolder(store), 'peer.log');

export function appendLog(path: string, text: string | Uint8Array): void {
  try {
    if (existsSync(path) && statSync(path).size + text.length > logBytesMax) renameSync(path, `${path}.1`);
    appendFileSync(path, text);
  } catch {
    // A full disk, or a viewer that holds the log, must not end the peer.
  }
}

/** Resolves to the exit code. */
function runOnce(words: readonly string[], log: string, signal: AbortSignal): Promise<number | null> {
  const child = spawn(process.execPath, words, { windowsHide: true });
  const stop = (): void => void child.stdin.destroy();
  signal.addEventListener('abort', stop);
  for (const output of [child.stdout, child.stderr])
    output.on('data', (text: Buffer) => appendLog(log, text));
  child.on('error', ({ message }) => appendLog(log, `${message}\n`));
  child.once('close', () => signal.removeEventListener('abort', stop));
  return new Promise((resolve) => child.once('close', resolve));
}

/** Runs Node with `words` until it succeeds or a stop is requested. The program must stop when its input closes. */
export async function supervise(
  store: string,
  words: readonly string[],
  restartMs: number = restartSeconds * second,
): Promise<void> {
  const [folder, log] = [supervisorFolder(store), supervisorLog(store)];
  if (!existsSync(folder)) mkdirSync(folder);
  const lock = lockFolder(folder);
  const stopping = new AbortController();
  const { signal } = stopping;
  const timer = setInterval(() => takeStopRequest(folder) && stopping.abort(), supervisorPollMs);
  try {
    while (!signal.aborted) {
      const code = await runOnce(words, log, signal);
      if (code === 0 || signal.aborted) return;
      appendLog(log, `the peer failed with exit code ${code}; restarting in ${restartMs / second} s\n`);
      for (let waitedMs = 0; waitedMs < restartMs && !signal.aborted; waitedMs += supervisorPollMs)
        await new Promise((resolve) => setTimeout(resolve, supervisorPollMs));
    }
  } finally {
    clearInterval(timer);
    lock.release();
  }
}

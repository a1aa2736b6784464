import { appendFileSync, renameSync, statSync } from 'node:fs';
import { removeFile } from '@murmuration/system';
import { logBytesMax, tailBytes } from './defaults.ts';
import { onOneLine } from './messages.ts';

/** What a program writes, in a file whose older half goes when it is full. */
export interface OutputLog {
  readonly path: string;
  take(text: string): void;
  /**
   * The last line that names an error, else which signal has ended one of its processes, else the last line with a word,
   * of what the program itself has said.
   */
  lastLine(): string;
}

/** As Python writes errors. */
const errorPattern = /^(\[rank\d+\]: )?[\w.]*(Error|Exception): \S/;
/** As C++ writes an exception that aborts a process, such as one of NCCL's watchdog. */
const abortPattern = /^what\(\): +\S/;
/** From here on `torchrun` tells at length that one of its processes has ended, and not why. */
const launcherPattern = /torch\/distributed\/elastic\/multiprocessing/;
/** As it tells of processes that did not end by themselves: last of the first one, since it ended the others. */
const killedPattern = /Signal \d+ \((SIG\w+)\) received by PID/g;

/** As `srun` logs that a task has ended, and that it ends the others. Its lines on a time limit or on memory do explain. */
const taskEndPattern =
  /^(srun|slurmstepd)\S*: .*(tasks? [\d,-]+: (Exited|Terminated)|Terminat(ing|ed) StepId|CANCELLED AT \S+ \*)/;

/** What a signal often means that nobody in the program has sent; nothing where it means much. */
export const meaningOf = (signal: string): string =>
  signal === 'SIGKILL'
    ? 'the system may have run out of memory. Try a smaller micro-batch (torch --micro-batch).'
    : '';

const hasWord = (line: string): boolean => /[\p{L}\p{N}]/u.test(line);

/** A full disk must not end a program that only has something to say. */
export function openOutputLog(path: string): OutputLog {
  let size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  let tail = '';

  function write(text: string): void {
    if (size > logBytesMax / 2) {
      removeFile(`${path}.older`);
      renameSync(path, `${path}.older`);
      size = 0;
    }
    appendFileSync(path, text, { mode: 0o600 });
    size += Buffer.byteLength(text);
  }

  const log: OutputLog = {
    path,
    take(text) {
      tail = (tail + text).slice(-tailBytes);
      try {
        write(text);
      } catch {
        // What explains an end is in the tail, too.
      }
    },
    lastLine() {
      const lines = tail
        .split('\n')
        .map(onOneLine)
        .filter((line) => hasWord(line) && !taskEndPattern.test(line));
      const end = lines.findIndex((line) => launcherPattern.test(line));
      const own = end > 0 ? lines.slice(0, end) : lines;
      // The launcher's own errors, such as a port in use, end a traceback that passes through its files.
      const error =
        own.findLast((line) => errorPattern.test(line) || abortPattern.test(line)) ??
        lines.slice(-1).find((line) => errorPattern.test(line));
      const [, signal] = [...tail.matchAll(killedPattern)].at(-1) ?? [];
      if (error || !signal) return error ?? own.at(-1) ?? '';
      return [`one of its processes was killed by ${signal}`, meaningOf(signal)].filter(Boolean).join(': ');
    },
  };
  // Errors name this file, even if the program prints nothing.
  log.take('');
  return log;
}

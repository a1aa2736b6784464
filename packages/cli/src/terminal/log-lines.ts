import { minute } from '@murmuration/base';
import type { Level } from '../words/event-level.ts';
import { printable } from '../words/text-width.ts';
import type { LiveOutput } from './live-view.ts';

/** A service writes less than 5 MB a day: as much as this at once, and as much as that every minute. */
export const burstBytesMax = 200_000;
export const minuteBytesMax = 3_200;

/** Lines of a log, each with time and level. */
export interface LogLines {
  /** `isKept`: written however many there are, as errors are. */
  write(level: Level, text: string, isKept?: boolean): void;
  /** A line without time and level, for what is copied. */
  writeBare(text: string): void;
}

export interface LogLinesInit {
  readonly output: LiveOutput;
  /** Milliseconds, rising. */
  now?(): number;
  /** What the clock says, which may be set. */
  date?(): Date;
}

/** While there are too many, some are left out and counted. */
export function createLogLines({
  output,
  now = () => performance.now(),
  date = () => new Date(),
}: LogLinesInit): LogLines {
  let allowance = burstBytesMax;
  let earlierMs = now();
  let leftOut = 0;

  const put = (line: string): void => {
    allowance -= Buffer.byteLength(line) + 1;
    output.write(`${line}\n`);
  };
  const stamped = (level: Level, text: string): string =>
    `${date().toISOString().slice(0, 19)}Z ${level} ${printable(level === 'warning' ? text.replace(/^Warning: /, '') : text)}`;

  return {
    write(level, text, isKept = level === 'error') {
      const passedMs = now() - earlierMs;
      earlierMs = now();
      allowance = Math.min(burstBytesMax, allowance + (passedMs / minute) * minuteBytesMax);
      const line = stamped(level, text);
      if (!isKept && allowance < Buffer.byteLength(line)) {
        leftOut++;
        return;
      }
      if (leftOut > 0) put(stamped('warning', `dropped ${leftOut} log lines (rate limit)`));
      leftOut = 0;
      put(line);
    },
    writeBare: (text) => put(printable(text)),
  };
}

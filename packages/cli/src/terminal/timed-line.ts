import { minute, second } from '@murmuration/base';
import { formatDuration } from '@murmuration/system/command';
import { createLiveView, type LiveOutput } from './live-view.ts';
import { createLogLines } from './log-lines.ts';

/** What is going on, and for how long, on the error output: in a terminal one steady line, elsewhere one a minute. */
export interface TimedLine {
  show(words: string): void;
  /** An event above the line. */
  tell(line: string): void;
  /** Prints results while the line is away. */
  giveWay(print: () => void): void;
  close(): void;
}

export interface TimedLineInit {
  /** Shows only what is told. */
  readonly quiet?: boolean;
  readonly output?: LiveOutput;
}

export function createTimedLine(
  first: string,
  { quiet = false, output = process.stderr }: TimedLineInit = {},
): TimedLine {
  const startedMs = performance.now();
  const log = createLogLines({ output });
  let words = first;
  let view = output.isTTY && !quiet ? createLiveView({ output }) : undefined;

  function inWords(): string {
    const passedMs = performance.now() - startedMs;
    return passedMs < second ? words : `${words}, ${formatDuration(passedMs)}`;
  }
  const draw = (): void => view?.show([inWords()]);
  const clear = (): void => {
    view?.show([]);
    view?.close();
  };
  draw();
  const timer = view
    ? setInterval(draw, second)
    : setInterval(() => quiet || log.write('info', inWords()), minute);
  timer.unref();
  return {
    show(next) {
      words = next;
      draw();
    },
    tell(line) {
      if (view) view.tell(line);
      else output.write(`${line}\n`);
    },
    giveWay(print) {
      clear();
      print();
      view &&= createLiveView({ output });
      draw();
    },
    close() {
      clearInterval(timer);
      clear();
    },
  };
}

/** Says `words` until the work is done. */
export async function whileSaying<Result>(words: string, work: () => Promise<Result>): Promise<Result> {
  const line = createTimedLine(words);
  try {
    return await work();
  } finally {
    line.close();
  }
}

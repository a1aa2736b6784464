/**
 * A region of a few lines at the bottom of the terminal that is drawn anew in place, with event lines scrolling above
 * it. Where nothing can be drawn in place (a pipe, a log file, CI, NO_COLOR, TERM=dumb) events are plain lines, and the
 * region is printed now and then. `log-update` leaves stale rows behind once the terminal becomes narrower.
 */
import { fitWidth, printable, textWidth } from '../words/text-width.ts';
import { wrapLine } from './wrap-line.ts';

/** The part of a terminal or a pipe that the view needs. */
export interface LiveOutput {
  write(text: string): unknown;
  readonly isTTY?: boolean;
  readonly columns?: number;
  readonly rows?: number;
}

export interface LiveView {
  /** What the region shows from now on. */
  show(lines: readonly string[]): void;
  /** One event, above the region; in a terminal cut between words. */
  tell(line: string): void;
  /** Draws the region a last time, where it stays. Twice is once. */
  close(): void;
}

export interface LiveViewInit {
  readonly output?: LiveOutput;
  readonly environment?: Environment;
  /** Milliseconds, rising. */
  now?(): number;
  /** How far the further lines of a long event are indented. */
  readonly indent?: number;
}

/** Where the region cannot be redrawn: so often it is printed. */
const plainIntervalMs = 30_000;
/** Faster than anybody reads: a burst of status events costs no more than this. */
const redrawIntervalMs = 100;

type Environment = Readonly<Record<string, string | undefined>>;

const controlSequence = '\u001b[';

/** Whether lines can be drawn anew in place. Those of the `DEBUG` log would come between. */
export function canRedraw(
  output: LiveOutput,
  { NO_COLOR, CI, TERM, DEBUG }: Environment = process.env,
): boolean {
  const hasLog = Boolean(DEBUG) && process.stderr.isTTY;
  return output.isTTY === true && !NO_COLOR && !CI && TERM !== 'dumb' && !hasLog;
}

export function createLiveView({
  output = process.stdout,
  environment = process.env,
  now = () => performance.now(),
  indent = 4,
}: LiveViewInit = {}): LiveView {
  return canRedraw(output, environment) ? redrawnView(output, now, indent) : plainView(output, now);
}

function plainView(output: LiveOutput, now: () => number): LiveView {
  let lines: readonly string[] = [];
  let printedAt = now();
  let isOpen = true;
  const print = (): void => {
    printedAt = now();
    for (const line of lines) output.write(`${printable(line)}\n`);
  };
  return {
    show(next) {
      lines = next;
      if (isOpen && now() - printedAt >= plainIntervalMs) print();
    },
    tell(line) {
      output.write(`${printable(line)}\n`);
    },
    close() {
      if (isOpen) print();
      isOpen = false;
    },
  };
}

function redrawnView(output: LiveOutput, now: () => number, indent: number): LiveView {
  let lines: readonly string[] = [];
  /** Columns of each line of the region. */
  let drawn: readonly number[] = [];
  let drawnAt = Number.NEGATIVE_INFINITY;
  let redraw: NodeJS.Timeout | undefined;
  let isOpen = true;

  /** Rows that the region takes: a terminal that became narrower has wrapped its lines. */
  const drawnRows = (columns: number): number =>
    drawn.reduce((rows, width) => rows + Math.max(1, Math.ceil(width / columns)), 0);

  const draw = (above: string): void => {
    clearTimeout(redraw);
    redraw = undefined;
    const columns = output.columns ?? 80;
    const visible = lines
      .slice(0, Math.max(1, (output.rows ?? 24) - 1))
      .map((line) => fitWidth(printable(line), columns - 1));
    const back = drawn.length > 0 ? `${controlSequence}${drawnRows(columns)}A` : '';
    output.write(`${back}\r${controlSequence}0J${above}${visible.map((line) => `${line}\n`).join('')}`);
    drawn = visible.map((line) => textWidth(line));
    drawnAt = now();
  };
  return {
    show(next) {
      lines = next;
      if (!isOpen || redraw) return;
      const waitMs = drawnAt + redrawIntervalMs - now();
      if (waitMs <= 0) draw('');
      else redraw = setTimeout(draw, waitMs, '').unref();
    },
    tell(line) {
      const text = `${wrapLine(printable(line), output.columns ?? 80, indent).join('\n')}\n`;
      if (isOpen) draw(text);
      else output.write(text);
    },
    close() {
      if (isOpen) draw('');
      isOpen = false;
      drawn = [];
    },
  };
}

/** One line of progress on standard error, which is erased in the end. It needs no timer, so work may block the event loop. */
export interface ProgressLine<Progress extends unknown[]> {
  show(...progress: Progress): void;
  close(): void;
}

export function createProgressLine<Progress extends unknown[]>(
  inWords: (...progress: Progress) => string,
  quiet = false,
): ProgressLine<Progress> {
  const view = quiet ? undefined : createLiveView({ output: process.stderr });
  return {
    show: (...progress) => view?.show([inWords(...progress)]),
    close() {
      view?.show([]);
      view?.close();
    },
  };
}

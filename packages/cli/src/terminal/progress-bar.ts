import { second } from '@murmuration/base';
import { formatDuration } from '@murmuration/system/command';
import { canRedraw, createProgressLine, type ProgressLine } from './live-view.ts';

/** Time between two lines in a terminal, and in a log. Work that ends sooner shows nothing. */
const redrawMs = 0.5 * second;
const logMs = 10 * second;
const barWidth = 24;

export type ProgressBar = ProgressLine<[share: number]>;

/** The progress of long work on the error output. It needs no timer, so the work may block the event loop. */
export function createProgressBar(title: string): ProgressBar {
  const output = process.stderr;
  const isLive = canRedraw(output);
  let line: ProgressLine<[string]> | undefined;
  const startedMs = performance.now();
  let shownMs = startedMs;
  return {
    show(share) {
      const timeMs = performance.now();
      if (timeMs - shownMs < (isLive ? redrawMs : logMs) || share <= 0) return;
      shownMs = timeMs;
      const leftMs = Math.max(second, ((timeMs - startedMs) * (1 - share)) / share);
      const numbers = `${Math.floor(100 * share)} %, ${formatDuration(leftMs)} left`;
      if (!isLive) return void output.write(`${title}: ${numbers}\n`);
      line ??= createProgressLine((text) => text);
      line.show(`${title} [${'#'.repeat(Math.round(share * barWidth)).padEnd(barWidth, '-')}] ${numbers}`);
    },
    close: () => line?.close(),
  };
}

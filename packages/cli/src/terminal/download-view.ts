import { second } from '@murmuration/base';
import type { DownloadProgress } from '@murmuration/models/hub';
import { formatBytes, formatDuration } from '@murmuration/system/command';
import { fitWidth } from '../words/text-width.ts';
import { canRedraw, createLiveView, type LiveOutput } from './live-view.ts';

/** Time between two lines in a terminal, and in a log. */
const redrawMs = 0.2 * second;
const logMs = 10 * second;
/** Earlier speeds are mostly the time to connect. */
const settledMs = 3 * second;

/** A download's progress: one steady line in a terminal, plain lines elsewhere. */
export interface DownloadView {
  show(progress: DownloadProgress): void;
  showRetry(reason: string, pauseMs: number): void;
  close(): void;
}

export function createDownloadView(
  name: string,
  output: LiveOutput = process.stderr,
  now: () => number = () => performance.now(),
): DownloadView {
  const view = canRedraw(output) ? createLiveView({ output }) : undefined;
  const tell = (line: string): void => void (view ? view.tell(line) : output.write(`${line}\n`));
  let first: { readonly bytes: number; readonly timeMs: number } | undefined;
  let shownMs = Number.NEGATIVE_INFINITY;
  let pausedUntilMs = Number.NEGATIVE_INFINITY;
  let result: string | undefined;
  return {
    show({ bytes, totalBytes }) {
      const timeMs = now();
      first ??= { bytes, timeMs };
      const passedMs = timeMs - first.timeMs;
      if (bytes >= totalBytes)
        result = `downloaded ${name}: ${formatBytes(totalBytes)} in ${formatDuration(passedMs)}`;
      if (timeMs - shownMs < (view ? redrawMs : logMs)) return;
      shownMs = timeMs;
      const perMs = passedMs >= settledMs ? (bytes - first.bytes) / passedMs : 0;
      const speed =
        perMs > 0
          ? `, ${formatBytes(perMs * second)}/s, ${formatDuration(Math.max(second, (totalBytes - bytes) / perMs))} left`
          : '';
      const numbers = `: ${formatBytes(bytes)} of ${formatBytes(totalBytes)}${speed}`;
      const title = `downloading ${name}`;
      if (view)
        view.show([fitWidth(title, Math.max(0, (output.columns || 80) - 1 - numbers.length)) + numbers]);
      else tell(title + numbers);
    },
    showRetry(reason, pauseMs) {
      // Parallel requests fail together.
      if (now() + pauseMs < pausedUntilMs + second) return;
      pausedUntilMs = now() + pauseMs;
      tell(`downloading ${name}: trying again in ${formatDuration(pauseMs)} (${reason})`);
    },
    close() {
      view?.show([]);
      if (result) tell(result);
      view?.close();
    },
  };
}

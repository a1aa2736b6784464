/** Shows what the library does before a peer starts: downloads, progress bars and notices, on stderr. */
import type { PeerEvent } from '@murmuration/peer';
import { fewPrivacyUnits } from '@murmuration/recipe/presets';
import { type ModelUse, type Progress, resolveModelOptions } from '@murmuration/run';
import { type SignalWatch, stopOnSignals } from '@murmuration/system/command';
import { printError } from '../print-error.ts';
import { createDownloadView, type DownloadView } from './download-view.ts';
import { createProgressBar, type ProgressBar } from './progress-bar.ts';

export interface Following {
  readonly signal: AbortSignal;
  onProgress(progress: Progress): void;
}

export interface PreparationView {
  readonly following: Following;
  /** A peer's event without the warnings that were shown as notices; absent if nothing else is left. */
  withoutShown(event: PeerEvent): PeerEvent | undefined;
  /** Ends the current progress bar. */
  clear(): void;
  close(): void;
}

/** Ctrl-C ends the process at once, since reading weights blocks the event loop. Once files are written, it aborts instead. */
export function createPreparationView(stopping: AbortController = new AbortController()): PreparationView {
  let shown: { readonly title?: string; download?: DownloadView; bar?: ProgressBar } = {};
  let signals: SignalWatch | undefined;
  const warned = new Set<string>();
  function begin(title: string): void {
    if (shown.title === title) return;
    (shown.download ?? shown.bar)?.close();
    shown = { title };
  }
  function onProgress(progress: Progress): void {
    if (progress.kind === 'storing') signals ??= stopOnSignals(() => stopping.abort());
    if (progress.kind === 'notice') {
      begin('');
      if (progress.warning) warned.add(progress.warning);
      printError(progress.message);
    } else if ('share' in progress) {
      const title = `${progress.kind} ${progress.name}`;
      begin(title);
      shown.bar ??= createProgressBar(title);
      if (progress.share < 1) shown.bar.show(progress.share);
      else begin('');
    } else {
      begin(progress.name);
      shown.download ??= createDownloadView(progress.name);
      if (progress.kind === 'download') shown.download.show(progress);
      else shown.download.showRetry(progress.reason, progress.pauseMs);
    }
  }
  return {
    following: { signal: stopping.signal, onProgress },
    withoutShown(event) {
      if (
        event.kind === 'samples-skipped' &&
        warned.values().some((warning) => warning.includes(event.first))
      )
        return undefined;
      const isNew = (warning: string): boolean => !warned.has(warning);
      if (event.kind === 'documents' && event.training) {
        const warnings = event.training.warnings.filter(isNew);
        warned.clear();
        // It does not describe the files, so another reading adds nothing to it.
        if (event.training.warnings.includes(fewPrivacyUnits.warning)) warned.add(fewPrivacyUnits.warning);
        // `beginning` is not enumerable.
        return { ...event, beginning: event.beginning, training: { ...event.training, warnings } };
      }
      if (event.kind !== 'samples') return event;
      const { warnings: all = [], ...report } = event;
      const warnings = all.filter(isNew);
      // Data that are read again get all their warnings.
      warned.clear();
      return warnings.length > 0 ? { ...report, warnings } : report;
    },
    clear: () => begin(''),
    close() {
      begin('');
      signals?.dispose();
    },
  };
}

/** Shows the progress of work. After Ctrl-C it ends the process, once the work has cleaned up. */
export function withPreparation<Result>(
  work: (following: Following) => Promise<Result>,
  { following, close }: PreparationView = createPreparationView(),
): Promise<Result> {
  return work(following)
    .finally(close)
    .catch((error: unknown) => {
      if (following.signal.aborted) process.exit();
      throw error;
    });
}

/** The same for the downloads of a trunk and its parts. */
export const withDownloads = <Result>(
  work: (onDownload: (name: string, share: number) => void) => Promise<Result>,
): Promise<Result> =>
  withPreparation(({ onProgress }) =>
    work((name, share) => onProgress({ kind: 'downloading', name, share })),
  );

/** The options with paths for the Hugging Face names in `--model` and `--tokenizer`. Shows the downloads. */
export const downloadModels = <Options extends { readonly model?: string; readonly tokenizer?: string }>(
  options: Options,
  use: ModelUse = { kind: 'evaluation' },
): Promise<Options> => withPreparation((following) => resolveModelOptions(options, use, following));

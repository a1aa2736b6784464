import { createProgressBar, type ProgressBar } from './progress-bar.ts';

export type OnDownload = (what: string, share: number) => void;

/** Shows a bar for each download of the trunk or a part that takes a while. */
export function createDownloadBars(): { readonly show: OnDownload; close(): void } {
  let current: { readonly what: string; readonly bar: ProgressBar } | undefined;
  function close(): void {
    current?.bar.close();
    current = undefined;
  }
  return {
    close,
    show(what, share) {
      if (current?.what !== what || share >= 1) close();
      if (share >= 1) return;
      current ??= { what, bar: createProgressBar(`downloading ${what}`) };
      current.bar.show(share);
    },
  };
}

export async function withDownloads<Result>(
  work: (onDownload: OnDownload) => Promise<Result>,
): Promise<Result> {
  const bars = createDownloadBars();
  return work(bars.show).finally(bars.close);
}

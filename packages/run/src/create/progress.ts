/** A progress event before a peer starts. */
export type Progress =
  /** A model is downloaded from Hugging Face. */
  | { readonly kind: 'download'; readonly name: string; readonly bytes: number; readonly totalBytes: number }
  | {
      readonly kind: 'download-retry';
      readonly name: string;
      readonly reason: string;
      readonly pauseMs: number;
    }
  /** Weights are read, fetched from peers, or written to the data directory. `share` goes from 0 to 1. */
  | { readonly kind: 'checking' | 'downloading' | 'storing'; readonly name: string; readonly share: number }
  /** For the user to read, such as what other peers will learn about the data. A warning also has its text without "Warning:". */
  | { readonly kind: 'notice'; readonly message: string; readonly warning?: string };

export interface Following {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}

/** Reports that a step begins, and returns the callback for its progress. */
export function beginStep(
  { signal, onProgress }: Following,
  kind: 'checking' | 'storing',
  name: string,
): (share: number) => void {
  signal?.throwIfAborted();
  onProgress?.({ kind, name, share: 0 });
  return (share) => onProgress?.({ kind, name, share });
}

export const notify = ({ onProgress }: Following, message: string): void =>
  onProgress?.({ kind: 'notice', message });

export const warn = ({ onProgress }: Following, warning: string): void =>
  onProgress?.({ kind: 'notice', message: `Warning: ${warning}`, warning });

/** Passes each notice on only once. */
export function withoutRepeats({ onProgress }: Following): (progress: Progress) => void {
  const sent = new Set<string>();
  return (progress) => {
    if (progress.kind === 'notice' && sent.has(progress.message)) return;
    if (progress.kind === 'notice') sent.add(progress.message);
    onProgress?.(progress);
  };
}

/** What the benchmarks that fine-tune a model share. */
export interface Version {
  readonly murmur: string;
  readonly directory: string;
  /** For `murmur train`, after all others. */
  readonly settings: readonly string[];
}

export const model = 'HuggingFaceTB/SmolLM2-135M-Instruct';
export const oneThread: readonly string[] = ['--threads', '1'];

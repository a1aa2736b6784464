import type { Cid } from '@murmuration/base';

/** The summed loss of one sample in nats, and its size: bytes of text, or 1. */
export interface SampleLoss {
  readonly nats: number;
  readonly size: number;
}

/** What keeps and compares the models that stay on this machine. */
export interface LocalModels {
  /** Writes a raw file that `install` reads, and returns its hash. */
  saveParameters(path: string, parameters: 'common' | 'local'): Promise<Cid>;
  /** Of `data`, split as by `evaluate`, always in the same order. A graph with a fixed batch has an entry for each batch. */
  evaluateSamples(
    parameters: 'common' | 'initial',
    samples: { readonly data?: readonly string[]; readonly bytesMax: number },
  ): Promise<readonly SampleLoss[]>;
}

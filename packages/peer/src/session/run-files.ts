import { type RunConfig, tokenizerFileOf } from '@murmuration/base';
import type { EngineInit } from '@murmuration/engine';
import type { Store } from '@murmuration/store';

/** Where the engine finds what the run has from files: weights and tokenizer. */
export function runFiles(
  { initial, model, data, follows }: RunConfig,
  store: Pick<Store, 'blobPath'>,
): Pick<EngineInit, 'weights' | 'tokenizer'> {
  const tokenizer = tokenizerFileOf(data);
  return {
    weights: {
      initial: initial.seed === undefined ? store.blobPath(initial.tensors) : undefined,
      ...(follows && { amended: store.blobPath(follows.tensors) }),
      frozen: model.frozen && store.blobPath(model.frozen.tensors),
    },
    tokenizer: tokenizer && store.blobPath(tokenizer.file),
  };
}

import { type RunConfig, tokenizerFileOf } from '@murmuration/base';
import type { EngineInit } from '@murmuration/engine';
import type { Store } from '@murmuration/store';

/** Returns the paths of a run's weight and tokenizer files, for the engine. */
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

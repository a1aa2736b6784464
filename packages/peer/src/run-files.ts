import { type Cid, decodeRunConfig, matchesCid, type RunConfig, tokenizerFileOf } from '@murmuration/base';
import type { EngineInit } from '@murmuration/engine';
import type { Store } from '@murmuration/store';
import { PeerError } from './errors.ts';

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

/** Decodes a run's settings that came from another peer. Throws `PeerError` `bad-run`. */
export function checkedSettings(settings: Uint8Array, runId: Cid): RunConfig {
  if (!matchesCid(settings, runId))
    throw new PeerError(`The run settings do not match the run id ${runId}.`, { code: 'bad-run', runId });
  return decodeRunConfig(settings);
}

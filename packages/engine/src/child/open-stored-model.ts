import { EngineError } from '@murmuration/base';
import { createObserverHead, errorFeedbackOf, undoBlock } from '@murmuration/delta';
import { readCheckpoint } from '../disk/checkpoint.ts';
import { createStoredModel, type StoredModel, type StoredModelInit } from '../evaluator/stored-model.ts';
import { restoreHeadAlone } from './engine-checkpoint.ts';

export const noLocalPart = (directory: string): EngineError =>
  new EngineError(
    `This peer's own part is in its checkpoint, and ${directory} has none. If the peer is new, stop it or wait for its ` +
      'first checkpoint; otherwise restore a backup.',
    { code: 'missing-weights' },
  );

/**
 * The common model in the folder of an engine, which may be running: it is only read, and no process is started. Throws
 * `EngineError` as starting the engine does.
 */
export const openStoredModel = async (init: StoredModelInit): Promise<StoredModel> => storedModelOf(init);

function storedModelOf(init: StoredModelInit): StoredModel {
  const { run, runId, directory } = init;
  const stored = createStoredModel(init, (length, heightMax, isCertified) => {
    const found = readCheckpoint(directory, run.follows ? undefined : runId);
    if (found?.run !== runId) return void found?.close();
    const head = createObserverHead(new Float32Array(length), run.initial.tensors, errorFeedbackOf(run));
    try {
      restoreHeadAlone(found, head);
    } finally {
      found.close();
    }
    for (const { position } of head.applied.toReversed())
      if (position.height > heightMax || !isCertified(position)) undoBlock(head, position.block);
    return { height: head.position.height, parameters: head.parameters };
  });
  function withLocalPart(parameters: Float32Array): Float32Array {
    const { localFrom } = run.delta;
    if (localFrom === undefined) return parameters;
    const found = readCheckpoint(directory, runId);
    if (!found) throw noLocalPart(directory);
    const head = createObserverHead(
      new Float32Array(parameters.length),
      run.initial.tensors,
      errorFeedbackOf(run),
    );
    const local = new Float32Array(parameters.length);
    try {
      restoreHeadAlone(found, { ...head, local });
    } finally {
      found.close();
    }
    local.set(parameters.subarray(0, localFrom));
    return local;
  }
  return { ...stored, withLocalPart, amended: (successor) => storedModelOf({ ...init, ...successor }) };
}

import { type Cid, EngineError } from '@murmuration/base';
import { openRunTokenizer } from '@murmuration/datasets';
import { createObserverHead, errorFeedbackOf, type Head, undoBlock } from '@murmuration/delta';
import { exportModel, type Model, type TrainedWeights, trainedWeights } from '@murmuration/graph';
import type { ByteMatrix, NibbleMatrix } from '@murmuration/models';
import { readVector } from '@murmuration/system';
import type { Tokenizer } from '@murmuration/tokenizer';
import {
  amendedGenesis,
  firstParameters,
  frozenWeights,
  readRunModel,
  type TrainingInit,
} from '@murmuration/training';
import { readCheckpoint } from '../disk/checkpoint.ts';
import type { CheckpointFile } from '../disk/checkpoint-file.ts';
import { restoreHeadAlone } from './engine-checkpoint.ts';

/** What an engine's folder is read by; the same as for the engine itself. */
export type StoredModelInit = Pick<
  TrainingInit,
  'run' | 'runId' | 'graph' | 'weights' | 'tokenizer' | 'directory'
>;

/** θ after a round. */
export interface CommonState {
  readonly height: number;
  readonly parameters: Float32Array;
}

type IsCertified = (position: { readonly block: Cid; readonly height: number }) => boolean;

export interface StoredModel {
  /** The graph that the run trains. */
  readonly model: Model;
  readonly tokenizer: Tokenizer;
  /**
   * The newest state in the folder that is not above a height: rounds above may still be undone, and so are
   * those that fail `isCertified`. It is that of the checkpoint, which may be many rounds old. θ₀ before the first one.
   */
  stateAt(heightMax: number, isCertified?: IsCertified): CommonState;
  /** θ₀, whatever the folder has. Throws `EngineError` `missing-weights`. */
  initialState(): CommonState;
  /** That of a file: its bytes must be those of `tensors`. Throws `EngineError` `bad-snapshot`, `disk`. */
  stateIn(file: { readonly path: string; readonly tensors: Cid; readonly height: number }): CommonState;
  /** θ with this peer's own part, as of its last checkpoint, where the run has local parts; else θ itself. */
  withLocalPart(parameters: Float32Array): Float32Array;
  /** The same folder's model, after its peer has followed an amendment. */
  amended(successor: Pick<StoredModelInit, 'run' | 'runId' | 'weights'>): StoredModel;
  /** The weights of such a state, with all that never trains. */
  weightsAt(state: CommonState): TrainedWeights;
  /** A frozen weight as it is stored, if that is on 4 bits. */
  nibblesOf(name: string): NibbleMatrix | undefined;
  /** The same for 8 bits. */
  bytesOf(name: string): ByteMatrix | undefined;
  /** The same as a model to use elsewhere, adapters merged. */
  exportAt(state: CommonState): Model;
}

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
  const runModel = readRunModel(init.graph, init.run);
  const frozen = frozenWeights(init, runModel);
  const initialState = (): CommonState => ({ height: 0, parameters: firstParameters(init, runModel) });
  const stateIn: StoredModel['stateIn'] = ({ path, tensors, height }) => ({
    height,
    parameters: readVector(path, runModel.layout.length, tensors),
  });

  /** Closes the checkpoint. `local` gets its θ_local. */
  function headIn(found: CheckpointFile, local?: Float32Array): Head & { readonly parameters: Float32Array } {
    const theta = new Float32Array(runModel.layout.length);
    const head = { ...createObserverHead(theta, run.initial.tensors, errorFeedbackOf(run)), local };
    try {
      restoreHeadAlone(found, head);
      return head;
    } finally {
      found.close();
    }
  }

  return {
    model: runModel.model,
    tokenizer: openRunTokenizer(init.run.data, init.tokenizer),
    stateAt(heightMax, isCertified = () => true) {
      const found = readCheckpoint(directory, run.follows ? undefined : runId);
      if (found?.run !== runId) {
        found?.close();
        const amended = amendedGenesis(init);
        return amended ? stateIn(amended) : initialState();
      }
      const head = headIn(found);
      for (const { position } of head.applied.toReversed())
        if (position.height > heightMax || !isCertified(position)) undoBlock(head, position.block);
      return { height: head.position.height, parameters: head.parameters };
    },
    withLocalPart(parameters) {
      const { localFrom } = run.delta;
      if (localFrom === undefined) return parameters;
      const found = readCheckpoint(directory, runId);
      if (!found) throw noLocalPart(directory);
      const local = new Float32Array(parameters.length);
      headIn(found, local);
      local.set(parameters.subarray(0, localFrom));
      return local;
    },
    amended: (successor) => storedModelOf({ ...init, ...successor }),
    initialState,
    stateIn,
    weightsAt: ({ parameters }) => trainedWeights(runModel.model, { parameters, frozen }),
    nibblesOf: frozen.nibbles,
    bytesOf: frozen.bytes,
    exportAt: ({ parameters }) => exportModel(runModel.model, { parameters, frozen, merge: true }),
  };
}

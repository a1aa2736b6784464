import type { Cid } from '@murmuration/base';
import { openRunTokenizer } from '@murmuration/datasets';
import type { Model } from '@murmuration/graph';
import { exportModel, type TrainedWeights, trainedWeights } from '@murmuration/graph';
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
  withLocalPart?(parameters: Float32Array): Float32Array;
  /** The same folder's model, after its peer has followed an amendment. */
  amended?(successor: Pick<StoredModelInit, 'run' | 'runId' | 'weights'>): StoredModel;
  /** The weights of such a state, with all that never trains. */
  weightsAt(state: CommonState): TrainedWeights;
  /** A frozen weight as it is stored, if that is on 4 bits. */
  nibblesOf(name: string): NibbleMatrix | undefined;
  /** The same for 8 bits. */
  bytesOf(name: string): ByteMatrix | undefined;
  /** The same as a model to use elsewhere, adapters merged. */
  exportAt(state: CommonState): Model;
}

/** `savedState` reads θ, of `length` values, from the engine's checkpoint if there is one. */
export function createStoredModel(
  init: StoredModelInit,
  savedState: (length: number, heightMax: number, isCertified: IsCertified) => CommonState | undefined,
): StoredModel {
  const runModel = readRunModel(init.graph, init.run);
  const frozen = frozenWeights(init, runModel);
  const initialState = (): CommonState => ({ height: 0, parameters: firstParameters(init, runModel) });
  const stateIn: StoredModel['stateIn'] = ({ path, tensors, height }) => ({
    height,
    parameters: readVector(path, runModel.layout.length, tensors),
  });
  function genesisState(): CommonState {
    const amended = amendedGenesis(init);
    return amended ? stateIn(amended) : initialState();
  }
  return {
    model: runModel.model,
    tokenizer: openRunTokenizer(init.run.data, init.tokenizer),
    stateAt: (heightMax, isCertified = () => true) =>
      savedState(runModel.layout.length, heightMax, isCertified) ?? genesisState(),
    initialState,
    stateIn,
    weightsAt: ({ parameters }) => trainedWeights(runModel.model, { parameters, frozen }),
    nibblesOf: frozen.nibbles,
    bytesOf: frozen.bytes,
    exportAt: ({ parameters }) => exportModel(runModel.model, { parameters, frozen, merge: true }),
  };
}

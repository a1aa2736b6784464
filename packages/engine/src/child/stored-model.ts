/**
 * The common model as the folder of an engine has it, which may be running: no process is started, and nothing there is
 * written.
 */
import { exportModel, type TrainedWeights, trainedWeights } from '@murmuration/autodiff';
import type { Cid } from '@murmuration/base';
import { openRunTokenizer } from '@murmuration/datasets';
import { readVector } from '@murmuration/files';
import type { Model } from '@murmuration/onnx';
import { createHead, errorFeedbackOf, type Head, undoBlock } from '@murmuration/parameters';
import type { Tokenizer } from '@murmuration/tokenizer';
import { firstParameters, frozenWeights, type RunModel, readRunModel } from '@murmuration/training';
import { readCheckpoint } from '../disk/checkpoint.ts';
import type { EngineInit } from '../engine.ts';
import { restoreHeadAlone } from './engine-checkpoint.ts';

/** What an engine's folder is read by; the same as for the engine itself. */
export type StoredModelInit = Pick<
  EngineInit,
  'run' | 'runId' | 'graph' | 'weights' | 'tokenizer' | 'directory'
>;

/** θ after a round. */
export interface CommonState {
  readonly height: number;
  readonly parameters: Float32Array;
}

export interface StoredModel {
  /** The graph that the run trains. */
  readonly model: Model;
  readonly tokenizer: Tokenizer;
  /**
   * The newest state in the folder that is not above a height: rounds above may still be undone. It is at most a round
   * behind the engine. θ₀ before the first one.
   */
  stateAt(heightMax: number): CommonState;
  /** θ₀, whatever the folder has. Throws `EngineError` `missing-weights`. */
  initialState(): CommonState;
  /** That of a file: its bytes must be those of `tensors`. Throws `EngineError` `bad-snapshot`, `disk`. */
  stateIn(file: { readonly path: string; readonly tensors: Cid; readonly height: number }): CommonState;
  /** The weights of such a state, with all that never trains. */
  weightsAt(state: CommonState): TrainedWeights;
  /** The same as a model to use elsewhere, adapters merged. */
  exportAt(state: CommonState): Model;
}

const emptyHead = (init: StoredModelInit, length: number): Head =>
  createHead(
    new Float32Array(length),
    new Float32Array(length),
    init.run.initial.tensors,
    errorFeedbackOf(init.run),
  );

const initialState = (init: StoredModelInit, runModel: RunModel): CommonState => ({
  height: 0,
  parameters: firstParameters(init, runModel),
});

function readState(init: StoredModelInit, runModel: RunModel, heightMax: number): CommonState {
  const found = readCheckpoint(init.directory, init.runId);
  if (!found) return initialState(init, runModel);
  const head = emptyHead(init, runModel.layout.length);
  restoreHeadAlone(found, head);
  for (const { position } of head.applied.toReversed())
    if (position.height > heightMax) undoBlock(head, position.block);
  return { height: head.position.height, parameters: head.parameters };
}

/** Needs onnxruntime: `openStoredModel` loads it first. */
export function readStoredModel(init: StoredModelInit): StoredModel {
  const runModel = readRunModel(init.graph, init.run);
  const frozen = frozenWeights(init, runModel);
  return {
    model: runModel.model,
    tokenizer: openRunTokenizer(init.run.data, init.tokenizer),
    stateAt: (heightMax) => readState(init, runModel, heightMax),
    initialState: () => initialState(init, runModel),
    stateIn: ({ path, tensors, height }) => ({
      height,
      parameters: readVector(path, runModel.layout.length, tensors),
    }),
    weightsAt: ({ parameters }) => trainedWeights(runModel.model, { parameters, frozen }),
    exportAt: ({ parameters }) => exportModel(runModel.model, { parameters, frozen, merge: true }),
  };
}

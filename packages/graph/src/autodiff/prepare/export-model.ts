import { createLayout, tensorView } from '@murmuration/base';
import { inferShapes } from '../../onnx/infer-shapes.ts';
import type { Model, Tensor } from '../../onnx/model.ts';
import { parametersKey, parametersOf } from '../../onnx/parameters.ts';
import { pruneModel } from '../../onnx/prune.ts';
import { simplifyModel } from '../../onnx/simplify/simplify-model.ts';
import { renameGraph } from '../../onnx/subgraphs.ts';
import { badRequest } from '../errors.ts';
import { type FrozenValues, frozenKey, frozenOf, frozenValues } from '../frozen/frozen-weights.ts';
import { readMetadata } from '../metadata.ts';
import { mergeAdapters } from './merge-adapters.ts';
import { namesKey, type OriginalNames } from './prepare-training.ts';
import { outsideTraining } from './training-mode.ts';

/** A training model's values, flat, and how to write them. */
export interface ExportRequest {
  readonly parameters: Float32Array;
  readonly frozen?: FrozenValues;
  /** Adapters become part of the weights that they adapt. */
  readonly merge?: boolean;
}

function parameterTensors(model: Model, vector: Float32Array): readonly Tensor[] {
  const layout = createLayout(parametersOf(model));
  if (vector.length !== layout.length)
    throw badRequest(`parameters: expected ${layout.length} values, got ${vector.length}`, {
      expected: layout.length,
      length: vector.length,
    });
  return layout.slots.map((slot) => ({
    name: slot.name,
    type: 'float32',
    shape: slot.shape,
    data: tensorView(vector, slot).slice(),
  }));
}

const isNames = (value: unknown): value is OriginalNames =>
  typeof value === 'object' &&
  value !== null &&
  Object.values(value).every((name) => typeof name === 'string');

const originalNames = (model: Model): ReadonlyMap<string, string> =>
  new Map(
    Object.entries(readMetadata(model, { key: namesKey, expected: 'names by name', holds: isNames }) ?? {}),
  );

/** Outputs with their shapes, without which a file is no valid ONNX: preparing text inputs renames their symbols. */
function withOutputShapes(model: Model): Model {
  const { graph } = model;
  if (graph.outputs.every(({ shape }) => shape)) return model;
  const known = inferShapes(model);
  const outputs = graph.outputs.map((output) => {
    const shape = output.shape ?? known.get(output.name)?.shape;
    return shape ? { ...output, shape } : output;
  });
  return { ...model, graph: { ...graph, outputs } };
}

/**
 * The model to use elsewhere: weights inside, dropout and batch normalization as outside training, inputs and outputs
 * named as in the file that it was made from; without its loss, unless that is all it gives. Throws `AutodiffError`
 * `bad-request` for vectors of other lengths.
 */
export function exportModel(model: Model, request: ExportRequest): Model {
  const { parameters, frozen = frozenValues(), merge = false } = request;
  const weights = [
    ...parameterTensors(model, parameters),
    ...frozenOf(model).map(
      ({ name, shape }): Tensor => ({ name, shape, type: 'float32', data: frozen.tensor(name) }),
    ),
  ];
  const inside = new Set(weights.map(({ name }) => name));
  const { [parametersKey]: _, [frozenKey]: __, [namesKey]: ___, ...metadata } = model.metadata;
  const { graph } = model;
  const whole: Model = {
    ...model,
    metadata,
    graph: {
      ...graph,
      nodes: graph.nodes.map(outsideTraining),
      inputs: graph.inputs.filter(({ name }) => !inside.has(name)),
      initializers: [...graph.initializers, ...weights],
    },
  };
  const merged = merge ? mergeAdapters(whole) : whole;
  const others = graph.outputs.map(({ name }) => name).filter((name) => name !== 'loss');
  const names = originalNames(model);
  const pruned = pruneModel(merged, others.length > 0 ? others : ['loss']);
  const renamed = { ...pruned, graph: renameGraph(pruned.graph, (name) => names.get(name) ?? name) };
  return withOutputShapes(simplifyModel(renamed));
}

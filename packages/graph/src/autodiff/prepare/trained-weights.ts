import { createLayout, tensorView } from '@murmuration/base';
import type { Model, Tensor } from '../../onnx/model.ts';
import { parametersOf } from '../../onnx/parameters.ts';
import { badRequest } from '../errors.ts';
import { type FrozenValues, frozenOf } from '../frozen/frozen-weights.ts';
import { adaptersOf } from './lora.ts';
import { mergedName, mergedWeight } from './merge-adapters.ts';

/** A weight that is made when it is read. */
export interface ReadableWeight {
  readonly shape: readonly number[];
  read(): Float32Array;
}

/** The values of a training model, as its engine holds them. */
export interface WeightValues {
  readonly parameters: Float32Array;
  /** Those of the weights that never train, which are inputs. */
  readonly frozen: FrozenValues;
}

/** A low-rank change of a matrix: x·W becomes x·W + scale·(x·a)·b. */
export interface ReadableAdapter {
  /** The name of W. */
  readonly weight: string;
  /** [inputs, rank]. */
  readonly a: ReadableWeight;
  /** [rank, outputs]. */
  readonly b: ReadableWeight;
  readonly scale: number;
}

export interface TrainedWeights {
  /** By name, without adapters. */
  readonly plain: ReadonlyMap<string, ReadableWeight>;
  readonly adapters: readonly ReadableAdapter[];
  /** By name, each adapter merged into the weight that it adapts (`mergedName`). */
  readonly merged: ReadonlyMap<string, ReadableWeight>;
}

/** The weights of a training model, made one at a time: large models need no memory for all of them. */
export function trainedWeights(model: Model, { parameters, frozen }: WeightValues): TrainedWeights {
  const layout = createLayout(parametersOf(model));
  const all = new Map<string, ReadableWeight>([
    ...model.graph.initializers.flatMap(({ name, type, shape, data }): [string, ReadableWeight][] =>
      type === 'float32' ? [[name, { shape, read: () => data as Float32Array }]] : [],
    ),
    ...frozenOf(model).map(({ name, shape }): [string, ReadableWeight] => [
      name,
      { shape, read: () => frozen.tensor(name) },
    ]),
    ...layout.slots.map((slot): [string, ReadableWeight] => [
      slot.name,
      { shape: slot.shape, read: () => tensorView(parameters, slot) },
    ]),
  ]);
  const find = (name: string): ReadableWeight => {
    const weight = all.get(name);
    if (weight) return weight;
    throw badRequest(`lora: expected the weight ${name} in the model, got none`, { name });
  };
  const tensor = (name: string): Tensor => {
    const { shape, read } = find(name);
    return { name, type: 'float32', shape, data: read() };
  };
  const listed = adaptersOf(model);
  const merged = listed.map((adapter): [string, ReadableWeight] => {
    const { weight, a, b } = adapter;
    const { shape } = find(weight);
    const read = (): Float32Array =>
      mergedWeight(tensor(weight), tensor(a), tensor(b), adapter).data as Float32Array;
    return [mergedName(model, weight), { shape, read }];
  });
  const adapters = listed.map(({ weight, a, b, scale }) => ({ weight, a: find(a), b: find(b), scale }));
  const inside = new Set(listed.flatMap(({ a, b }) => [a, b]));
  const plain = new Map([...all].filter(([name]) => !inside.has(name)));
  return { plain, adapters, merged: new Map([...plain, ...merged]) };
}

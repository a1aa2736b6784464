/** θ₀ and the frozen weights of a new run, in whichever form its model has them. */

import { createLayout, type RunSizes, vectorBytes } from '@murmuration/base';
import { frozenOf, initialPieces, parametersOf, storedLayout, storedPieces } from '@murmuration/graph';
import { type BlobSource, sourceOf } from '@murmuration/store';
import type { RunModel } from './run-model.ts';

export interface RunWeights {
  readonly initial: BlobSource;
  /** Whether θ₀ is drawn from a seed. It is then named, but not stored. */
  readonly isSeeded: boolean;
  readonly frozen?: (BlobSource & { readonly values: number }) | undefined;
}

function vectorSource(length: number, pieces: () => Iterable<Float32Array>): BlobSource {
  return {
    bytes: Float32Array.BYTES_PER_ELEMENT * length,
    *pieces() {
      for (const piece of pieces()) yield vectorBytes(piece);
    },
  };
}

function frozenSource({ graph, frozen, onDisk }: RunModel): RunWeights['frozen'] {
  if (frozen) return { values: frozen.values, ...sourceOf(frozen.blob) };
  if (!onDisk) return undefined;
  const weights = frozenOf(graph);
  if (weights.length === 0) return undefined;
  const { length: values } = createLayout(weights);
  return { values, bytes: storedLayout(weights).bytes, pieces: () => storedPieces(weights, onDisk.frozen) };
}

/** Reads and draws nothing yet. */
export function weightsOf(model: RunModel, seed: string): RunWeights {
  const declarations = parametersOf(model.graph);
  const { length } = createLayout(declarations);
  const { parameters, onDisk } = model;
  const initial = parameters
    ? sourceOf(vectorBytes(parameters))
    : vectorSource(length, onDisk?.parameters ?? (() => initialPieces(declarations, seed)));
  return { initial, isSeeded: !parameters && !onDisk?.parameters, frozen: frozenSource(model) };
}

/** The size of a delta is still open. */
export function sizesOfWeights({ initial, isSeeded, frozen }: RunWeights): RunSizes {
  return {
    parameters: initial.bytes / Float32Array.BYTES_PER_ELEMENT,
    hasInitialBlob: !isSeeded,
    frozenValues: frozen?.values ?? 0,
    frozenBytes: frozen?.bytes ?? 0,
    deltaBytes: 0,
  };
}

/** Returns the sizes of a run of this model, except the delta size. */
export const sizesOfModel = (model: RunModel): RunSizes => sizesOfWeights(weightsOf(model, ''));

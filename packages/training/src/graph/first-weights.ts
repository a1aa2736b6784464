import { type Cid, EngineError, frozenBytes } from '@murmuration/base';
import { initializeParameters, initialPieces } from '@murmuration/graph';
import { nameVector, openNamed, readVector } from '@murmuration/system';
import type { TrainingInit } from '../training-init.ts';
import { type FrozenWeights, openFrozenWeights } from './frozen-weights.ts';
import type { RunModel } from './run-model.ts';

/** What the run says of its weights, and where they are. */
type WeightsInit = Pick<TrainingInit, 'run' | 'weights'>;

const missing = (what: string, name: string): EngineError =>
  new EngineError(`Cannot load the run's ${what}: no file was provided for blob ${name}.`, {
    code: 'missing-weights',
    blob: name,
  });

/**
 * θ₀: drawn from the run's seed, or read where the run has none. Throws `EngineError` `bad-initial-state` when the seed
 * gives another one, `missing-weights`, or as `readVector` does.
 */
export function firstParameters(
  { run, weights }: WeightsInit,
  { declarations, layout }: RunModel,
): Float32Array {
  const { seed, tensors } = run.initial;
  if (seed === undefined) {
    if (weights?.initial === undefined) throw missing('initial parameters', tensors);
    return readVector(weights.initial, layout.length, tensors);
  }
  const values = initializeParameters(declarations, seed);
  checkSeeded(run, nameVector(values).cid);
  return values;
}

/** The verified file of a θ₀ without seed. Throws `EngineError` `missing-weights`, or as `openNamed` does. */
export function initialFile({ run: { initial }, weights }: WeightsInit, { layout }: RunModel): string {
  if (weights?.initial === undefined) throw missing('initial parameters', initial.tensors);
  return openNamed(
    weights.initial,
    Float32Array.BYTES_PER_ELEMENT * layout.length,
    initial.tensors,
  ).verifiedPath();
}

/** Where an amended run's θ at genesis is; `undefined` for other runs. Throws `EngineError` `missing-weights`. */
export function amendedGenesis({
  run: { follows },
  weights,
}: WeightsInit): { readonly path: string; readonly tensors: Cid; readonly height: number } | undefined {
  if (!follows) return undefined;
  if (weights?.amended === undefined) throw missing('parameters at its amendment', follows.tensors);
  return { path: weights.amended, tensors: follows.tensors, height: follows.height };
}

/** A seeded θ₀ in order, for a vector that already exists. */
export const seededPieces = ({ declarations }: RunModel, seed: string): Iterable<Float32Array> =>
  initialPieces(declarations, seed);

/** Throws `EngineError` `bad-initial-state` unless the run's seed has given its θ₀. */
export function checkSeeded({ initial: { seed, tensors } }: WeightsInit['run'], cid: Cid): void {
  if (cid !== tensors)
    throw new EngineError(
      `Cannot reproduce the run's initial parameters: seed ${seed} gives ${cid}, but the run specifies ${tensors}.`,
      { code: 'bad-initial-state', expected: tensors, got: cid },
    );
}

/** The weights that never train, still on disk. Throws `EngineError` `missing-weights`, or as `openNamed` does. */
export function frozenWeights({ run, weights }: WeightsInit, { model }: RunModel): FrozenWeights {
  const wanted = run.model.frozen;
  if (!wanted) return openFrozenWeights(model);
  if (weights?.frozen === undefined) throw missing('frozen weights', wanted.tensors);
  return openFrozenWeights(model, openNamed(weights.frozen, frozenBytes(wanted), wanted.tensors));
}

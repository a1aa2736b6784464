/**
 * A block's step on one shard of θ, and back to the bit. Adding the update again gives the old value at most
 * coordinates, so an undo record holds only the others.
 */
import { addSparse, assign, gather, type SparseVector } from '../../sparse-delta.ts';
import { decodePiece, type Piece } from './sparse.ts';

/** θ ← fround(θ − outerStep · update), and `values` replace those of θ. */
export interface StepPiece {
  readonly update: Piece;
  readonly outerStep: number;
  readonly values: SparseVector;
}

/** Writes values into θ; θ_local moves by as much. */
function moveTo(theta: Float32Array, local: Float32Array | undefined, to: SparseVector): void {
  const { indices, values } = to;
  if (local)
    for (let j = 0; j < indices.length; j++) {
      const i = indices[j] as number;
      local[i] = (local[i] as number) + ((values[j] as number) - (theta[i] as number));
    }
  assign(theta, to);
}

/** A step that is never undone. */
export function stepOnly(theta: Float32Array, { update, outerStep, values }: StepPiece): void {
  addSparse(theta, decodePiece(update, theta.length), -outerStep);
  assign(theta, values);
}

let inexact = { indices: new Uint32Array(), values: new Float32Array() };

/** Takes the step, and moves θ_local by as much. Returns the `values` with which `stepBack` undoes it. */
export function stepForward(
  theta: Float32Array,
  local: Float32Array | undefined,
  step: StepPiece,
): SparseVector {
  const { outerStep } = step;
  const { indices, values } = decodePiece(step.update, theta.length);
  const replaced = gather(theta, step.values.indices);
  const room = indices.length + replaced.indices.length;
  if (inexact.indices.length < room)
    inexact = { indices: new Uint32Array(2 * room), values: new Float32Array(2 * room) };
  const { indices: places, values: old } = inexact;
  let count = 0;
  for (let j = 0; j < indices.length; j++) {
    const i = indices[j] as number;
    const before = theta[i] as number;
    const change = outerStep * (values[j] as number);
    const after = Math.fround(before - change);
    theta[i] = after;
    if (local) local[i] = (local[i] as number) + (after - before);
    // A sum of zero has lost the sign of −0.
    if (Math.fround(after + change) === before && (before !== 0 || 1 / before === 1 / (after + change)))
      continue;
    places[count] = i;
    old[count++] = before;
  }
  moveTo(theta, local, step.values);
  places.set(replaced.indices, count);
  old.set(replaced.values, count);
  count += replaced.indices.length;
  return { indices: places.slice(0, count), values: old.slice(0, count) };
}

export function stepBack(theta: Float32Array, local: Float32Array | undefined, step: StepPiece): void {
  const { indices, values } = decodePiece(step.update, theta.length);
  const before = values.map((value, j) => (theta[indices[j] as number] as number) + step.outerStep * value);
  moveTo(theta, local, { indices, values: before });
  moveTo(theta, local, step.values);
}

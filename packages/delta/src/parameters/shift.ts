/**
 * What a peer alone keeps saying. On data of its own a peer drifts the same way in every round, the others drift back,
 * and deltas are full of what cancels out. So each learns its shift s, from what the ledger took in and nothing else:
 *
 *     s ← (1 − decay)·s + gain·(clip·Δ̂ − 2·mean),   θ_local ← θ_local + s
 *
 * with every delta of its own that a block has; the mean is that of all deltas in the block. The next D is then less by
 * s. Shifted compression: DIANA, Mishchenko et al. 2019; here without a message of its own. With one mean taken out the
 * shifts of all would add up to 0. The other is momentum: what all say goes on as gain ÷ decay of itself.
 */
import { kappaMax } from '@murmuration/base';
import { addSparse, type SparseVector } from '../sparse-delta.ts';
import type { Mean } from './shards/sparse.ts';
import { runOverArrays } from './vectors/array-loops.ts';

/** How fast a shift follows what blocks show, and how much of it is forgotten with each. */
export interface ShiftSettings {
  readonly gain: number;
  readonly decay: number;
}

interface Shift extends ShiftSettings {
  /** Of one shard. */
  readonly values: Float32Array;
}

/** What a delta of ours says, and the share of it that its block takes. */
interface SaidDelta {
  readonly clip: number;
  readonly decoded: SparseVector;
}

/** Means that a shift takes out of what its peer said. */
const meansTaken = 2;

/** The weighted mean of clipped deltas, where those that do not say a coordinate count as 0. */
export function meanOf(inputs: Mean['inputs']): Mean {
  const sum = inputs.reduce((total, { weight }) => total + weight, 0);
  const norm = Math.sqrt(inputs.reduce((total, { weight }) => total + weight * weight, 0));
  return { inputs, kappa: Math.min(kappaMax, sum / norm) };
}

/** Adds what a block shows to the shift and to the local parameters, which are ahead by it. */
function learn(
  { values, gain }: Shift,
  { decoded, clip }: SaidDelta,
  mean: SparseVector,
  local: Float32Array,
  sign: 1 | -1,
): void {
  for (const vector of [values, local]) {
    addSparse(vector, decoded, sign * gain * clip);
    addSparse(vector, mean, -sign * gain * meansTaken);
  }
}

/**
 * Learns from our delta in a block, if the mean of all there is known, and starts the local parameters from the other
 * side of the drift.
 */
export function shiftBy(
  shift: Shift,
  own: SaidDelta,
  mean: SparseVector | undefined,
  local: Float32Array,
): void {
  const { values, decay } = shift;
  const whole = { start: 0, end: values.length };
  runOverArrays('shift', whole, { shift: values, local }, { keep: mean ? 1 - decay : 1 });
  if (mean) learn(shift, own, mean, local, 1);
}

/** Takes `shiftBy` back, up to rounding. */
export function shiftBack(
  shift: Shift,
  own: SaidDelta,
  mean: SparseVector | undefined,
  local: Float32Array,
): void {
  const { values, decay } = shift;
  if (mean) learn(shift, own, mean, local, -1);
  const kept = mean ? 1 - decay : 1;
  for (let i = 0; i < values.length; i++) {
    const value = values[i] as number;
    local[i] = (local[i] as number) - value;
    values[i] = value / kept;
  }
}

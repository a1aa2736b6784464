/**
 * The k largest magnitudes of a chunk, in two passes over it. The first takes the maxima of some 4k groups. If k groups
 * have a maximum above a bound, so have k values, and few more. The second pass lists those candidates, and a search
 * among them finds the exact bound. Linear whatever the values are, and without allocation.
 */
import { chunkLength } from './defaults.ts';
import { DeltaError } from './errors.ts';
import { countedTogether, scanKernel, scanLayout } from './kernels/scans.ts';

const magnitudeMask = 0x7fffffff;
const largestFinite = 0x7f7fffff;
/** In the bits of a float: a sixteenth of an octave. */
const firstStep = 1 << 19;

/** Chooses values chunk by chunk, in this thread's scratch space. */
export interface Selector {
  /** Rising positions inside the chunk, and the bits of the values there; the first `count` are valid after `select`. */
  readonly indices: Int32Array;
  readonly words: Int32Array;
  /**
   * Chooses up to `k` nonzero values of a chunk; ties go to the lower index. Returns the count. `start` is where the
   * chunk lies, for the error.
   */
  select(values: Float32Array, k: number, start: number): number;
}

/** A selector for chunks of at most `chunkLength` values. */
export function createSelector(): Selector {
  const { at, end } = scanLayout;
  const { functions, buffer } = scanKernel(end);
  const { foldMaxima, countAbove, listAbove } = functions;
  const floats = new Float32Array(buffer, at.chunk, chunkLength);
  const chunk = new Int32Array(buffer, at.chunk, chunkLength);
  const indices = new Int32Array(buffer, at.indices, chunkLength);
  const words = new Int32Array(buffer, at.words, chunkLength + countedTogether);
  /** Neighbouring chunks have similar bounds. It changes only the time that a search takes. */
  let lastBound = 0;

  /**
   * A bound with `k` to `kMax` magnitudes above it, or if ties leave none, the highest with more. At least `k` are above
   * `from`. Steps double from `guess` on until they pass the bound, then the search bisects.
   */
  function findBound(
    values: number,
    count: number,
    k: number,
    kMax: number,
    from: number,
    guess: number,
  ): number {
    let low = from;
    let high = largestFinite;
    let probe = guess;
    for (let step = firstStep; high - low > 1; step = Math.min(2 * step, 1 << 30)) {
      if (probe <= low || probe >= high) probe = low + ((high - low) >> 1);
      const above = countAbove(values, count, probe);
      if (above < k) {
        high = probe;
        probe -= step;
      } else if (above > kMax) {
        low = probe;
        probe += Math.min(step, high - probe);
      } else return probe;
    }
    return low;
  }

  /** Keeps the `k` largest of the listed values, which are all above `from`. */
  function keepLargest(found: number, k: number, from: number): void {
    for (let i = found; i < found + countedTogether; i++) words[i] = 0;
    const padded = (found + countedTogether - 1) & -countedTogether;
    const lowest = findBound(at.words, padded, k, k, from, from + firstStep) + 1;
    let ties = k - countAbove(at.words, padded, lowest);
    for (let i = 0, count = 0; count < k; i++) {
      const word = words[i] as number;
      const magnitude = word & magnitudeMask;
      words[count] = word;
      indices[count] = indices[i] as number;
      // 1 if it is above the lowest, without a branch that would be mispredicted.
      count += (lowest - magnitude) >>> 31;
      if (magnitude === lowest && ties-- > 0) count++;
    }
  }

  function select(values: Float32Array, k: number, start: number): number {
    const { length } = values;
    floats.set(values);
    if (length < chunkLength) floats.fill(0, length);
    let groups = at.chunk;
    let groupCount = chunkLength;
    while (groupCount / 4 >= Math.max(2 * k, countedTogether)) {
      groupCount >>= 2;
      foldMaxima(groups, groupCount);
      groups = at.maxima;
    }
    if (countAbove(groups, groupCount, largestFinite) > 0)
      throw new DeltaError(`delta: values ${start} to ${start + length - 1} are not all finite`, {
        code: 'not-finite',
        start,
        length,
      });
    const nonzero = countAbove(groups, groupCount, 0);
    if (nonzero === 0) return 0;
    const bound = nonzero > k ? findBound(groups, groupCount, k, k + (k >> 2), 0, lastBound) : 0;
    if (bound > 0) lastBound = bound;
    const found = listAbove(bound);
    for (let i = 0; i < found; i++) words[i] = chunk[indices[i] as number] as number;
    if (found > k) keepLargest(found, k, bound);
    return Math.min(found, k);
  }
  return { indices, words, select };
}

/** How many of the sorted values are below `value`, or with `orEqual` not above it. */
function rankIn(sorted: Float64Array, value: number, orEqual: boolean): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const other = sorted[middle] as number;
    if (other < value || (orEqual && other === value)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * The area under the ROC curve of one class against the rest: the share of (positive, negative) pairs that the scores
 * order correctly, where a tie counts half (Mann–Whitney). Only the positives are sorted, which among many classes are few.
 */
export function rocAuc(targets: Uint32Array, positive: number, scoreOf: (row: number) => number): number {
  const scores: number[] = [];
  for (let row = 0; row < targets.length; row++) if (targets[row] === positive) scores.push(scoreOf(row));
  const sorted = Float64Array.from(scores).sort();
  let misordered = 0;
  for (let row = 0; row < targets.length; row++) {
    if (targets[row] === positive) continue;
    const score = scoreOf(row);
    const below = rankIn(sorted, score, false);
    misordered += sorted[below] === score ? (below + rankIn(sorted, score, true)) / 2 : below;
  }
  return 1 - misordered / (sorted.length * (targets.length - sorted.length));
}

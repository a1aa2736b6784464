import type { Frame } from '@murmuration/datasets/internal';

const goldenRatio = (1 + Math.sqrt(5)) / 2;

/**
 * The conversation to replay in a turn. A model draws its favorite answer far too often, so an answer's share of the turns
 * follows the square root of its count. A low-discrepancy sequence keeps these shares over a few turns.
 */
export function balancedAt(
  bodies: readonly Uint32Array[],
  { separator }: Pick<Frame, 'separator'>,
  turn: number,
): Uint32Array {
  const groups = [
    ...Map.groupBy(bodies, (body) => body.subarray(body.indexOf(separator[0] as number)).join()).values(),
  ];
  let place = ((turn * goldenRatio) % 1) * groups.reduce((sum, { length }) => sum + Math.sqrt(length), 0);
  for (const group of groups) {
    const weight = Math.sqrt(group.length);
    if (place < weight) return group[Math.floor(place * weight) % group.length] as Uint32Array;
    place -= weight;
  }
  return bodies[0] as Uint32Array;
}

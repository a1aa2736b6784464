import type { Frame } from '@murmuration/datasets/internal';

const goldenRatio = (1 + Math.sqrt(5)) / 2;

/**
 * The conversation to replay in a turn. A model draws its favorite answer far too often, so an answer's share of the turns
 * follows the square root of its count. A low-discrepancy sequence keeps these shares over a few turns.
 * An answer that contradicts its cue is probably wrong, and gets none.
 */
export function balancedAt(
  bodies: readonly Uint32Array[],
  { separator }: Pick<Frame, 'separator'>,
  turn: number,
): Uint32Array {
  const answerOf = (body: Uint32Array): Uint32Array => body.subarray(body.indexOf(separator[0] as number));
  const followsCue = (body: Uint32Array): boolean => answerOf(body).includes(body[0] as number);
  const learnedCues = new Set(bodies.filter(followsCue).map(([cue]) => cue));
  const consistent = bodies.filter((body) => followsCue(body) || !learnedCues.has(body[0]));
  const groups = [...Map.groupBy(consistent, (body) => answerOf(body).join()).values()];
  let place = ((turn * goldenRatio) % 1) * groups.reduce((sum, { length }) => sum + Math.sqrt(length), 0);
  for (const group of groups) {
    const weight = Math.sqrt(group.length);
    if (place < weight) return group[Math.floor(place * weight) % group.length] as Uint32Array;
    place -= weight;
  }
  return bodies[0] as Uint32Array;
}

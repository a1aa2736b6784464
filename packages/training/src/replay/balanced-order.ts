import type { Frame } from '@murmuration/recipe/ingredients';

const goldenRatio = (1 + Math.sqrt(5)) / 2;

/**
 * The conversation to replay in a turn. A model draws its favorite answer far too often, so an answer's share of the turns
 * follows the square root of its count. A low-discrepancy sequence keeps these shares over a few turns.
 * An answer that contradicts its cue is probably wrong, and gets none. One that was drawn once is probably invented
 * if most others repeat, so its weight is the share of such answers: the Good–Turing estimate.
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
  const single = groups.filter(({ length }) => length === 1).length / consistent.length;
  const weightOf = ({ length }: readonly Uint32Array[]): number => (length > 1 ? Math.sqrt(length) : single);
  let place = ((turn * goldenRatio) % 1) * groups.reduce((sum, group) => sum + weightOf(group), 0);
  for (const group of groups) {
    const weight = weightOf(group);
    if (place < weight) return group[Math.floor(place * weight) % group.length] as Uint32Array;
    place -= weight;
  }
  return bodies[0] as Uint32Array;
}

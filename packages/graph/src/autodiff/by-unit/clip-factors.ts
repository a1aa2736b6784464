import type { Backward } from '../backward.ts';

/** What a unit's gradient is multiplied by so that its norm is at most `clipNorm`: clipNorm / max(clipNorm, norm). */
export function clipFactors({ op, graph }: Backward, norms: string, clipNorm: number): string {
  const limit = graph.float32(clipNorm);
  return op('Div', [limit, op('Max', [limit, norms])]);
}

import type { SetCurves } from '@murmuration/run';

/** Who is ahead on a set, and by how much; `undefined` where the model alone was not measured on it. */
export function comparisonInWords(
  { set, comparison }: Pick<SetCurves, 'set' | 'comparison'>,
  unit: 'tokens' | 'samples',
): string | undefined {
  if (!comparison) return undefined;
  const isText = unit === 'tokens';
  const [common, alone] = [comparison.common, comparison.alone].map((loss) =>
    Number((isText ? loss / Math.LN2 : loss).toFixed(2)),
  ) as [number, number];
  const gap = Math.abs(alone - common);
  const lead = gap === 0 ? 'no difference' : `${gap.toFixed(2)} ${alone > common ? 'higher' : 'lower'}`;
  const sharedLoss = isText
    ? `${common.toFixed(2)} bits per byte on ${set ?? 'your text'}`
    : `${common.toFixed(2)} on ${set ?? 'your samples'}`;
  const rounds = comparison.round === 1 ? '1 round' : `${comparison.round} rounds`;
  return `After ${rounds} the shared model has a loss of ${sharedLoss}. Training alone gives ${alone.toFixed(2)} (${lead}).`;
}

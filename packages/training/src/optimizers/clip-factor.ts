import type { CoordinateRange } from '@murmuration/delta';

/** 0 for a gradient that is not finite, which counts as none. */
export function clipFactor(
  gradient: Float32Array,
  trained: readonly CoordinateRange[],
  normMax: number,
): number {
  let squares = 0;
  for (const { start, end } of trained)
    for (let i = start; i < end; i++) squares += (gradient[i] as number) * (gradient[i] as number);
  return Number.isFinite(squares) ? Math.min(1, normMax / Math.sqrt(squares)) : 0;
}

/** The fast Fourier transform (radix 2), at the one size that the PLD accountant uses. */

export const gridSize = 2 ** 15;

/**
 * Bounds the rounding error of one coefficient if the magnitudes of the input add up to 1: 15 passes of less than 7 unit
 * roundoffs each (Higham 2002, section 24.1), and a margin.
 */
export const coefficientError = 2e-14;

let roots: { readonly cosines: Float64Array; readonly sines: Float64Array } | undefined;

const ofAngles = (of: (angle: number) => number): Float64Array =>
  new Float64Array(gridSize / 2).map((_, index) => of((-2 * Math.PI * index) / gridSize));

function reverseBits(values: Float64Array): void {
  for (let index = 1, reversed = 0; index < gridSize; index++) {
    let bit = gridSize >> 1;
    for (; reversed & bit; bit >>= 1) reversed ^= bit;
    reversed ^= bit;
    if (index >= reversed) continue;
    const value = values[index] as number;
    values[index] = values[reversed] as number;
    values[reversed] = value;
  }
}

/** In place. With the arguments exchanged it is the inverse transform, times `gridSize`. */
export function fourier(real: Float64Array, imaginary: Float64Array): void {
  roots ??= { cosines: ofAngles(Math.cos), sines: ofAngles(Math.sin) };
  const { cosines, sines } = roots;
  reverseBits(real);
  reverseBits(imaginary);
  for (let half = 1, stride = gridSize >> 1; half < gridSize; half <<= 1, stride >>= 1)
    for (let start = 0; start < gridSize; start += 2 * half)
      for (let low = start, root = 0; low < start + half; low++, root += stride) {
        const high = low + half;
        const cosine = cosines[root] as number;
        const sine = sines[root] as number;
        const x = (real[high] as number) * cosine - (imaginary[high] as number) * sine;
        const y = (real[high] as number) * sine + (imaginary[high] as number) * cosine;
        real[high] = (real[low] as number) - x;
        imaginary[high] = (imaginary[low] as number) - y;
        real[low] = (real[low] as number) + x;
        imaginary[low] = (imaginary[low] as number) + y;
      }
}

/** Resampling with a windowed sinc. The npm build of libsamplerate has 2 MB of JavaScript, and holds a whole input. */

/** Zero crossings of the sinc on each side. With a Blackman window, aliases are below −70 dB. */
const crossings = 24;

/** Offsets between two samples that have a filter of their own. Rates such as 44.1 kHz need only 160. */
const phasesMax = 1_024;

const divisorOf = (a: number, b: number): number => (b === 0 ? a : divisorOf(b, a % b));

/** The function that it returns takes the next piece, and `undefined` at the end. */
export function createResampler(from: number, to: number): (piece: Float32Array | undefined) => Float32Array {
  if (from === to) return (piece) => piece ?? new Float32Array();
  const cutoff = 0.95 * Math.min(1, to / from);
  const reach = Math.ceil(crossings / cutoff);
  const phases = Math.min(phasesMax, to / divisorOf(from, to));
  const filters = Array.from({ length: phases }, (_, phase) =>
    Float32Array.from({ length: 2 * reach }, (_, tap) => {
      const x = Math.PI * (tap - reach + 1 - phase / phases);
      const window = 0.42 + 0.5 * Math.cos(x / reach) + 0.08 * Math.cos((2 * x) / reach);
      return window * (x === 0 ? cutoff : Math.sin(cutoff * x) / x);
    }),
  );
  let held = new Float32Array(reach - 1);
  /** Of the next output within `held`, in units of 1 ÷ `to` of a sample. */
  let time = 0;
  return (piece = new Float32Array(reach)) => {
    const input = new Float32Array(held.length + piece.length);
    input.set(held);
    input.set(piece, held.length);
    const output = new Float32Array(
      Math.max(0, Math.ceil(((input.length - 2 * reach + 1) * to - time) / from)),
    );
    for (let at = 0; at < output.length; at++, time += from) {
      const first = Math.floor(time / to);
      const filter = filters[Math.floor(((time % to) * phases) / to)] as Float32Array;
      let sum = 0;
      for (let tap = 0; tap < filter.length; tap++)
        sum += (filter[tap] as number) * (input[first + tap] as number);
      output[at] = sum;
    }
    held = input.slice(Math.floor(time / to));
    time %= to;
    return output;
  };
}

/** Recordings for tests: tones, as WAV files. */

export const toneOf = (hertz: number, seconds: number, rate = 16_000): Float32Array =>
  Float32Array.from(
    { length: Math.round(seconds * rate) },
    (_, at) => 0.5 * Math.sin((2 * Math.PI * hertz * at) / rate),
  );

/** 32-bit float, mono. */
export function wavOf(samples: Float32Array, rate = 16_000): Buffer {
  const header = Buffer.from('RIFF....WAVEfmt ....................data....');
  const { byteLength: size } = samples;
  const words = { 4: 36 + size, 16: 16, 20: 0x1_0003, 24: rate, 28: 4 * rate, 32: 0x20_0004, 40: size };
  for (const [at, word] of Object.entries(words)) header.writeUInt32LE(word, Number(at));
  return Buffer.concat([header, new Uint8Array(samples.buffer, samples.byteOffset, size)]);
}

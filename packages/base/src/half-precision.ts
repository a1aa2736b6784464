/** Numbers of 16 bits (IEEE 754 binary16). */
const [number, bits] = ((buffer) => [new Float32Array(buffer), new Uint32Array(buffer)] as const)(
  new ArrayBuffer(4),
);

/** The largest number of half precision. */
export const halfMax = 65_504;

/** The bits of the nearest number of half precision, the even one of two. It rounds to float32 first, which `Float16Array` does not. */
export function toHalf(value: number): number {
  number[0] = value;
  const sign = ((bits[0] as number) >>> 16) & 0x8000;
  const magnitude = (bits[0] as number) & 0x7fff_ffff;
  if (magnitude > 0x7f80_0000) return sign | 0x7e00;
  if (magnitude >= 0x4780_0000) return sign | 0x7c00;
  if (magnitude >= 0x3880_0000)
    return sign | ((magnitude - 0x3800_0000 + 0xfff + ((magnitude >>> 13) & 1)) >>> 13);
  // Beside a half, float32 has the steps that the smallest numbers of half precision have.
  number[0] = Math.abs(value) + 0.5;
  return sign | ((bits[0] as number) - 0x3f00_0000);
}

/** Each number in half precision. */
export const toHalves = (values: Float32Array): Uint16Array =>
  new Uint16Array(new Float16Array(values).buffer);

let numbers: Float32Array | undefined;

/** All numbers of half precision by their bits: 256 KiB, made when first asked for. */
export function halfPrecision(): Float32Array {
  numbers ??= new Float32Array(
    new Float16Array(Uint16Array.from({ length: 0x1_0000 }, (_, half) => half).buffer),
  );
  return numbers;
}

/** The number that 16 bits mean. */
export const fromHalf = (half: number): number => halfPrecision()[half] as number;

/** The numbers that words of 16 bits mean. */
export const fromHalves = ({ buffer, byteOffset, length }: Uint16Array): Float32Array =>
  new Float32Array(new Float16Array(buffer, byteOffset, length));

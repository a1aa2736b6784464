import { instantiate, type WasmFunction } from '@murmuration/base/wasm-code';

/** Where some arrays lie in a kernel's memory. */
export interface Layout<Name extends string> {
  readonly at: Readonly<Record<Name, number>>;
  /** The first byte after them. */
  readonly end: number;
}

/** Places arrays of so many bytes one after another, each at the start of a cache line. */
export function layOut<Name extends string>(bytes: Readonly<Record<Name, number>>): Layout<Name> {
  let end = 0;
  const entries = Object.entries<number>(bytes).map(([name, size]) => {
    const at = end;
    end += 64 * Math.ceil(size / 64);
    return [name, at];
  });
  return { at: Object.fromEntries(entries), end };
}

/** Functions, and their zeroed memory. */
export interface Kernel<Functions> {
  readonly functions: Functions;
  readonly buffer: ArrayBuffer;
}

/**
 * Returns a function that gives a kernel with a memory of at least so many bytes. Each thread compiles its own on first
 * use, and keeps it until it needs a larger one.
 */
export function keepKernel<Functions extends object>(
  define: () => readonly WasmFunction[],
): (bytes: number) => Kernel<Functions> {
  let kept: Kernel<Functions> | undefined;
  return (bytes) => {
    if (!kept || kept.buffer.byteLength < bytes) {
      const { functions, memory } = instantiate<Functions>(define(), kept ? 1.5 * bytes : bytes);
      kept = { functions, buffer: memory.buffer };
    }
    return kept;
  };
}

import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export const wasmCodecs = ['charls', 'openjpeg'] as const;

/** The WebAssembly of a decoder. The installed package has a copy beside its code. */
export function codecFile(name: (typeof wasmCodecs)[number]): string {
  const shipped = fileURLToPath(new URL(`${name}.wasm`, import.meta.url));
  return existsSync(shipped)
    ? shipped
    : fileURLToPath(import.meta.resolve(`@cornerstonejs/codec-${name}/decodewasm`));
}

/** The Python environments that `scripts/python.ts` prepares, for tests that need PyTorch or onnxruntime. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

interface Python {
  readonly path: string;
  /** For `node:test`: why tests are skipped, or `false`. */
  readonly skip: string | false;
}

const cached = (path: string): string =>
  fileURLToPath(new URL(`../node_modules/.cache/murmuration/${path}`, import.meta.url));

/** `program` comes with the library. */
const environment = (folder: string, library: string, program: string): Python => ({
  path: cached(`${folder}/bin/python3`),
  skip:
    !existsSync(cached(`${folder}/bin/${program}`)) &&
    `no ${library} here: node scripts/python.ts installs it`,
});

export const torchPython: Python & { readonly torchrun: string } = {
  ...environment('python', 'PyTorch', 'torchrun'),
  torchrun: cached('python/bin/torchrun'),
};

/** With numpy, pandas and pillow, and without PyTorch. */
export const onnxPython: Python = environment('onnx-python', 'onnxruntime', 'onnxruntime_test');

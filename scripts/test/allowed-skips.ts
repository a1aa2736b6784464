import type { Skip } from './run-files.ts';

/** The only tests that `--strict` lets skip. A missing PyTorch, browser or model is no reason. */
const allowed: readonly { readonly file: string; readonly name: RegExp; readonly because: string }[] = [
  {
    file: 'packages/documents/test/find-files.test.ts',
    name: /files that it may not read$/,
    because: 'root may read every file, and the tests in network namespaces need root',
  },
  {
    file: 'packages/store/test/open.test.ts',
    name: /where it may not write$/,
    because: 'root may write everywhere',
  },
  {
    file: 'packages/graph/test/autodiff/passes/lower-operators.test.ts',
    name: /batch first/,
    because: 'onnxruntime has no kernel for batch-first recurrent layers to compare with',
  },
];

/** Why this test may skip, or `undefined` if it may not. */
export const whyAllowed = (skip: Skip): string | undefined =>
  allowed.find(({ file, name }) => file === skip.file && name.test(skip.name))?.because;

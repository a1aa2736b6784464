/** What encoding, decoding, aggregating and a block's life in the engine allocate beside the vectors that there are. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Cid } from '@murmuration/base';
import {
  aggregate,
  applyUpdate,
  decodeDelta,
  encodeDelta,
  revertUpdate,
} from '../../../packages/delta/src/index.ts';
import {
  applyBlock,
  gatherTrained,
  message,
  send,
  undoBlock,
  withParametersAfter,
} from '../../../packages/parameters/src/parameters.ts';
import { createHead } from '../../../packages/parameters/src/parameters-checkpoint.ts';

export interface Allocation {
  readonly name: string;
  readonly bytesPerParameter: number;
}

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;
const header = {
  runDigest: new Uint8Array(32),
  base: new Uint8Array(32),
  author: new Uint8Array(32),
};
const settings = { k: 64, bits: 1 } as const;
const block = (name: string): Cid => name as Cid;

/** Array buffers after the work that were not there before it, garbage among them. */
function allocated<Result>(work: () => Result): { readonly result: Result; readonly bytes: number } {
  collect();
  const before = process.memoryUsage().arrayBuffers;
  const result = work();
  return { result, bytes: process.memoryUsage().arrayBuffers - before };
}

/** A peer's round: encode, execute, apply with the own delta, undo; `vector` is D. */
export function measureMemory(vector: Float32Array): Allocation[] {
  const { length } = vector;
  const table: Allocation[] = [];
  const note = <Result>(name: string, work: () => Result): Result => {
    const { result, bytes } = allocated(work);
    table.push({ name, bytesPerParameter: bytes / length });
    return result;
  };
  const head = createHead(new Float32Array(length), new Float32Array(length), block('0'), {
    feedback: 0.95,
    aheadAt: () => 0,
  });
  head.local.forEach((_, i) => {
    head.local[i] = -(vector[i] as number);
  });
  note('gather what was trained', () => gatherTrained(head));
  const bytes = note('encode it', () => encodeDelta(message(head.residual), header, settings));
  const { delta } = note('decode', () => decodeDelta(bytes, { parameters: length }));
  const update = note('aggregate 2 deltas', () =>
    aggregate(
      [
        { delta, clip: 1, weight: 1 },
        { delta, clip: 0.5, weight: 1 },
      ],
      { kappa: 0, length },
    ),
  );
  const undo = note('apply to θ and take back', () =>
    withParametersAfter(head, block('0'), (theta) => {
      const old = applyUpdate(theta, update, 1);
      const values = Float32Array.from(old.indices, (index) => theta[index] as number);
      revertUpdate(theta, old);
      return { indices: old.indices, values };
    }),
  );
  const blob = block('delta');
  const facts = { base: block('0'), baseHeight: 0, norm: 1, tokens: 1, steps: 1, loss: 1 };
  note('send the delta', () => send(head, { delta: { blob, bytes, ...facts }, decoded: delta }));
  note('apply a block with the own delta', () =>
    applyBlock(head, {
      position: { block: block('1'), height: 1 },
      after: undo,
      own: [{ blob, clip: 1, decoded: delta }],
    }),
  );
  note('undo it', () => undoBlock(head, block('1')));
  return table;
}

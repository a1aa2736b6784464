import type { ModelHeader } from './checkpoint.ts';
import { decoderIn } from './graph-of.ts';
import { buildDecoder } from './graphs/build-decoder.ts';

/** Throws the `CheckpointError` that `graphOf` would throw for this config. */
export function checkArchitecture(config: ModelHeader['config']): void {
  decoderIn({ config });
}

/**
 * Shapes of the weights that `graphOf` would read: no tied copy, no vision tower. Reads none, and throws the same
 * `CheckpointError` for missing, extra or misshapen weights.
 */
export function weightShapes({ config, tensors }: ModelHeader): readonly (readonly number[])[] {
  const shapes = new Map<string, readonly number[]>();
  const empty = new Map(
    [...tensors].map(([name, tensor]) => {
      const read = (): Float32Array => {
        shapes.set(name, tensor.shape);
        return new Float32Array(0);
      };
      return [name, { ...tensor, read }];
    }),
  );
  const options = { texts: 'whole', lastOnly: false, bits: 32 } as const;
  buildDecoder({ config, tensors: empty, tokenizer: undefined }, decoderIn({ config }), options);
  return [...shapes.values()];
}

/** Reads texts piece by piece with a graph that continues them. */
import { type Model, writeModel } from '@murmuration/graph';
import { InferenceSession, Tensor } from 'onnxruntime-node';

const integers = (rows: readonly (readonly number[])[]): Tensor =>
  new Tensor('int64', BigInt64Array.from(rows.flat(), BigInt), [rows.length, rows[0]?.length ?? 0]);

export interface Reader {
  /**
   * Logits [texts, tokens, vocabulary] of some more tokens of each text; `filling` says how many tokens at the beginning
   * of each text do not count.
   */
  read(tokens: readonly (readonly number[])[], filling?: readonly number[]): Promise<Float32Array>;
}

/** @param file What runs, if that is a file with the same inputs. */
export async function createReader(model: Model, file?: string): Promise<Reader> {
  const options = { intraOpNumThreads: 1, logSeverityLevel: 3 } as const;
  const session = await (file === undefined
    ? InferenceSession.create(writeModel(model), options)
    : InferenceSession.create(file, options));
  const shapes = new Map(model.graph.inputs.map(({ name, shape }) => [name, shape]));
  let seen = 0;
  let memory: Record<string, Tensor> | undefined;
  return {
    async read(tokens, filling = tokens.map(() => 0)) {
      const added = tokens[0]?.length ?? 0;
      const all = seen + added;
      const places = Array.from({ length: all }, (_, place) => place);
      memory ??= Object.fromEntries(
        [...shapes].flatMap(([name, shape]): [string, Tensor][] =>
          name.startsWith('past_key_values')
            ? [[name, new Tensor('float32', [], [tokens.length, Number(shape?.[1]), 0, Number(shape?.[3])])]]
            : [],
        ),
      );
      const outputs = await session.run({
        input_ids: integers(tokens),
        attention_mask: integers(filling.map((count) => places.map((place) => (place < count ? 0 : 1)))),
        ...(session.inputNames.includes('position_ids') && {
          position_ids: integers(
            filling.map((count) => places.slice(seen).map((place) => Math.max(0, place - count))),
          ),
        }),
        ...memory,
      });
      seen = all;
      memory = Object.fromEntries(
        Object.entries(outputs).flatMap(([name, tensor]): [string, Tensor][] =>
          name === 'logits' ? [] : [[name.replace('present', 'past_key_values'), tensor as Tensor]],
        ),
      );
      return outputs.logits?.data as Float32Array;
    },
  };
}

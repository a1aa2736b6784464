/** Reads a text piece by piece with a graph whose caller keeps keys and values. */
import { type Model, writeModel } from '@murmuration/graph';
import { InferenceSession, Tensor } from 'onnxruntime-node';

/** The logits after each piece of one text. */
export async function readPieces(
  model: Model,
  pieces: readonly (readonly number[])[],
): Promise<readonly Float32Array[]> {
  const session = await InferenceSession.create(writeModel(model), {
    intraOpNumThreads: 1,
    logSeverityLevel: 3,
  });
  const room = pieces.flat().length + 3;
  const vocabulary = Number(model.graph.outputs.find(({ name }) => name === 'logits')?.shape?.at(-1));
  const kept = model.graph.inputs.flatMap(({ name, shape = [] }): [string, Tensor][] => {
    if (!name.startsWith('past.')) return [];
    const sizes = [1, Number(shape[1]), shape[2] === 'room' ? room : Number(shape[2]), Number(shape[3])];
    const values = new Float32Array(sizes.reduce((product, size) => product * size, 1));
    return [[name.slice(5), new Tensor('float32', values, sizes)]];
  });
  const found: Float32Array[] = [];
  let length = 0;
  for (const piece of pieces) {
    const integers = (values: readonly number[]): Tensor =>
      new Tensor('int64', BigInt64Array.from(values, BigInt), [1, values.length]);
    const logits = new Float32Array(vocabulary);
    const positions = piece.map((_, at) => length + at);
    length += piece.length;
    const feeds = {
      tokens: integers(piece),
      positions: integers(positions),
      last: new Tensor('int32', Int32Array.of(length - 1), [1]),
      predictions: new Tensor('int64', BigInt64Array.of(1n), [1]),
      total: new Tensor('int32', Int32Array.of(length), []),
      ...Object.fromEntries(kept.map(([name, tensor]) => [`past.${name}`, tensor])),
    };
    await session.run(
      Object.fromEntries(session.inputNames.map((name) => [name, feeds[name as keyof typeof feeds]])),
      {
        logits: new Tensor('float32', logits, [1, 1, vocabulary]),
        ...Object.fromEntries(kept.map(([name, tensor]) => [`present.${name}`, tensor])),
      },
    );
    found.push(logits);
  }
  await session.release();
  return found;
}

import { type Model, writeModel } from '@murmuration/graph';
import { InferenceSession, Tensor } from 'onnxruntime-node';

/** int64 [batch, context]. */
export const tokensTensor = (rows: readonly (readonly number[])[]): Tensor =>
  new Tensor('int64', BigInt64Array.from(rows.flat(), BigInt), [rows.length, rows[0]?.length ?? 0]);

/** Runs a model with stock onnxruntime on one thread. */
export async function runGraph(
  model: Model,
  feeds: Readonly<Record<string, Tensor>>,
): Promise<Readonly<Record<string, Float32Array>>> {
  const session = await InferenceSession.create(writeModel(model), {
    intraOpNumThreads: 1,
    interOpNumThreads: 1,
    logSeverityLevel: 3,
  });
  const used = Object.fromEntries(session.inputNames.map((name) => [name, feeds[name] as Tensor]));
  const outputs = await session.run(used);
  await session.release();
  return Object.fromEntries(
    Object.entries(outputs).map(([name, tensor]) => [name, tensor.data as Float32Array]),
  );
}

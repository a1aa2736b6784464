import { type ElementType, type Model, type Tensor, writeModel } from '@murmuration/graph';
import { InferenceSession, Tensor as RuntimeTensor } from 'onnxruntime-node';
import type { RunModel } from '../../src/index.ts';

const sessions = new WeakMap<Model, Promise<InferenceSession>>();

function sessionOf(model: Model): Promise<InferenceSession> {
  const known = sessions.get(model);
  if (known) return known;
  const session = InferenceSession.create(writeModel(model), {
    intraOpNumThreads: 1,
    interOpNumThreads: 1,
    logSeverityLevel: 3,
  });
  sessions.set(model, session);
  return session;
}

function runtimeTensor({ type, data, shape }: Tensor): RuntimeTensor {
  const made = new RuntimeTensor(type as 'float32', data as Float32Array, shape);
  // The binding sees no bytes of the Float16Array that the tensor makes of 16-bit words.
  return type === 'float16' ? Object.assign(made, { cpuData: data }) : made;
}

/** Runs a model with stock onnxruntime on one thread; a model value is loaded once. */
export const runModel: RunModel = async (model, feeds) => {
  const session = await sessionOf(model);
  const used = session.inputNames.map((name): [string, RuntimeTensor] => {
    const tensor = feeds[name];
    if (!tensor) throw new Error(`no feed for input ${name}`);
    return [name, runtimeTensor(tensor)];
  });
  const outputs = await session.run(Object.fromEntries(used));
  return Object.fromEntries(
    Object.entries(outputs).map(([name, tensor]) => [name, tensor.data as Float32Array]),
  );
};

const dataOf: Partial<Record<ElementType, (values: readonly number[]) => Tensor['data']>> = {
  float32: (values) => Float32Array.from(values),
  float64: (values) => Float64Array.from(values),
  int64: (values) => BigInt64Array.from(values, BigInt),
  int32: (values) => Int32Array.from(values),
  int8: (values) => Int8Array.from(values),
  uint8: (values) => Uint8Array.from(values),
  bool: (values) => Uint8Array.from(values),
};

/** A tensor of numbers, as float32 unless said otherwise. */
export function tensor(
  shape: readonly number[],
  values: Iterable<number>,
  type: ElementType = 'float32',
): Tensor {
  const data = dataOf[type]?.([...values]);
  if (!data) throw new Error(`expected one of ${Object.keys(dataOf)}, got ${type}`);
  return { name: '', type, shape, data };
}

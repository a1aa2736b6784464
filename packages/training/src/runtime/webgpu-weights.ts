/** Frozen weights as buffers of WebGPU. All sessions of a process are fed the same ones, so the GPU holds them once. */
import {
  castTo,
  createGraphBuilder,
  type DevicePiece,
  type Model,
  type readOnDevice,
  writeModel,
} from '@murmuration/graph';
import type { InferenceSession, Tensor } from 'onnxruntime-node';
import { createTensor, halfTensor, ownErrorsOnly, runtime } from './load-runtime.ts';
import { webgpuProvider } from './providers.ts';

/** Frozen weights as a GPU reads them. */
export interface DeviceWeights {
  /** The graph with pieces as its inputs, in the place of float32 weights. */
  readOnDevice(model: Model, hasHalves: boolean): ReturnType<typeof readOnDevice>;
  piece(piece: DevicePiece): Tensor;
}

/** Runs one operator, and leaves its result on the GPU. */
function loadOperator(type: Tensor.Type, operator: 'Identity' | 'Cast'): Promise<InferenceSession> {
  const graph = createGraphBuilder(operator);
  const [given, isCast] = [type as 'float32', operator === 'Cast'];
  graph.node(operator, ['x'], isCast ? castTo('float32') : {}, 'y');
  graph.output('y', isCast ? 'float32' : given);
  const model = { ...graph.model(), graph: { ...graph.graph(), inputs: [{ name: 'x', type: given }] } };
  return runtime().InferenceSession.create(writeModel(model), {
    executionProviders: [webgpuProvider],
    intraOpNumThreads: 1,
    logSeverityLevel: ownErrorsOnly,
    preferredOutputLocation: 'gpu-buffer',
  });
}

const uploaders = new Map<Tensor.Type, InferenceSession>();
const uploaded = new WeakMap<DeviceWeights, Map<string, Tensor>>();
let hasHalves: Promise<boolean> | undefined;

/** `Tensor` refuses buffers of int8, which the binding takes: they travel as uint8. */
async function upload(given: Tensor): Promise<Tensor> {
  const { type, data, dims } = given;
  const { buffer, byteOffset, length } = data as Int8Array;
  const x = type === 'int8' ? createTensor('uint8', new Uint8Array(buffer, byteOffset, length), dims) : given;
  const session = uploaders.get(x.type) ?? (await loadOperator(x.type, 'Identity'));
  uploaders.set(x.type, session);
  return Object.assign((await session.run({ x })).y as Tensor, { type });
}

/** `shader-f16` is an optional feature. */
const tryHalves = (): Promise<boolean> =>
  loadOperator('float16', 'Cast')
    .then(async (session) => session.run({ x: await upload(halfTensor(new Uint16Array(4), [4])) }))
    .then(
      () => true,
      () => false,
    );

/** The graph with weights as they are stored, and what to feed it. */
export async function withWebgpuWeights(
  given: Model,
  frozen: DeviceWeights,
): Promise<{ readonly model: Model; readonly feeds: Readonly<Record<string, Tensor>> }> {
  hasHalves ??= tryHalves();
  const { model, pieces } = frozen.readOnDevice(given, await hasHalves);
  const tensors = uploaded.get(frozen) ?? new Map<string, Tensor>();
  uploaded.set(frozen, tensors);
  for (const piece of pieces.filter(({ name }) => !tensors.has(name))) {
    // WebGPU cannot look up rows of int8, and would copy their whole table to the CPU in each pass.
    const staysOnHost = piece.isTable && piece.type === 'int8';
    tensors.set(piece.name, staysOnHost ? frozen.piece(piece) : await upload(frozen.piece(piece)));
  }
  return { model, feeds: Object.fromEntries(pieces.map(({ name }) => [name, tensors.get(name) as Tensor])) };
}

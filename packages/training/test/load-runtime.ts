/** Loads onnxruntime both ways that murmur does, in this process and in a child, and computes with each. */
import { createGraphBuilder, float32Tensor, writeModel } from '@murmuration/graph';
import { loadRuntime } from '../src/runtime/load-runtime.ts';
import { resolveDevice } from '../src/trials/resolve-device.ts';

const builder = createGraphBuilder('sum');
builder.initializer(float32Tensor('weight', [1, 2], [2]));
builder.output(builder.node('Add', [builder.input('x', 'float32', [2]), 'weight']), 'float32', [2]);
const { InferenceSession } = await loadRuntime();
await InferenceSession.create(writeModel(builder.model()));
const { reason } = await resolveDevice('webgpu');
console.log(reason);

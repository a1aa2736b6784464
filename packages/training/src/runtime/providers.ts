/** How onnxruntime is asked for each device. Only WebGPU has ever run, and only on a software driver. */
import type { InferenceSession } from 'onnxruntime-node';
import type { DeviceName } from './devices.ts';

/**
 * Channels stay where they are: moving them to the end breaks graphs with Resize in this version of onnxruntime. Its
 * default power preference is `high-performance`, the discrete card; the binding for Node refuses that option.
 * Its default cache of buffers adds a tenth to the peak of a LoRA step.
 */
export const webgpuProvider: InferenceSession.WebGpuExecutionProviderOption = {
  name: 'webgpu',
  preferredLayout: 'NCHW',
  storageBufferCacheMode: 'lazyRelease',
};

/**
 * `COREML_FLAG_CREATE_MLPROGRAM`, since the older format lacks operators of a transformer, and
 * `COREML_FLAG_USE_CPU_AND_GPU`, since the Neural Engine computes in half precision.
 */
const coreMlFlags = 0x010 | 0x020;

/** `adapter` is DirectML's index of a GPU. */
export function providerOf(name: DeviceName, adapter = 0): InferenceSession.ExecutionProviderConfig {
  if (name === 'dml') return { name, deviceId: adapter };
  if (name === 'coreml') return { name, coreMlFlags };
  return name === 'webgpu' ? webgpuProvider : name;
}

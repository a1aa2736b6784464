import type { CheckpointTensor } from '../checkpoint.ts';
import type { Encoding } from './encodings.ts';
import { encodedBytes, writeOutput } from './output.ts';

/** Names of the format, by ours. */
const typeNames: Readonly<Record<string, string>> = { float32: 'F32', float16: 'F16', bfloat16: 'BF16' };

/** The weights begin at a multiple of it, so that programs can use them where they are. */
const alignment = 8;

export interface SafetensorsInit {
  readonly tensors: Iterable<readonly [name: string, tensor: CheckpointTensor]>;
  readonly encoding: Encoding;
  readonly signal?: AbortSignal | undefined;
}

/** Writes a safetensors file, one tensor at a time: https://github.com/huggingface/safetensors#format */
export async function writeSafetensors(
  path: string,
  { tensors, encoding, signal }: SafetensorsInit,
): Promise<void> {
  const all = [...tensors];
  let end = 0;
  const entries = all.map(([name, tensor]): [string, unknown] => {
    const start = end;
    end += encodedBytes(tensor, encoding);
    return [name, { dtype: typeNames[encoding.name], shape: tensor.shape, data_offsets: [start, end] }];
  });
  // Programs refuse files that do not say what made them.
  const header = JSON.stringify({ __metadata__: { format: 'pt' }, ...Object.fromEntries(entries) });
  const text = new TextEncoder().encode(header);
  const bytes = new Uint8Array(Math.ceil(text.length / alignment) * alignment).fill(0x20);
  bytes.set(text);
  const length = new Uint8Array(8);
  new DataView(length.buffer).setBigUint64(0, BigInt(bytes.length), true);
  await writeOutput(path, signal, async (output) => {
    await output.write(length);
    await output.write(bytes);
    for (const [name, tensor] of all) await output.writeTensor(name, tensor, encoding);
  });
}

import type { CheckpointTensor } from '../../checkpoint.ts';
import type { MetadataValue } from '../../files/gguf/metadata.ts';
import { type Encoding, encodings } from '../encodings.ts';
import { encodedBytes, writeOutput } from '../output.ts';

/** A tensor as the file gets it, in llama.cpp's form. */
export interface GgufTensor extends CheckpointTensor {
  readonly encoding: Encoding;
}

/** Numbers of the format. */
const magic = 0x46554747;
const version = 3;
const alignment = 32;
const encodingCodes: ReadonlyMap<Encoding, number> = new Map<Encoding, number>([
  [encodings.float32, 0],
  [encodings.float16, 1],
  [encodings.q8_0, 8],
  [encodings.bfloat16, 30],
]);
const valueCodes = { uint32: 4, int32: 5, float32: 6, boolean: 7, string: 8, list: 9 } as const;

/** A number that stands as a float even where it is whole. */
export class Decimal {
  readonly value: number;

  constructor(value: number) {
    this.value = value;
  }
}

export type GgufValue = MetadataValue | Decimal | readonly Decimal[];

/** Collects a header; files have the lower byte first. */
class Header {
  private bytes = new Uint8Array(1 << 16);
  private view = new DataView(this.bytes.buffer);
  length = 0;

  put(size: number, write: (view: DataView, at: number) => void): void {
    this.grow(size);
    write(this.view, this.length);
    this.length += size;
  }

  uint32(value: number): void {
    this.put(4, (view, at) => view.setUint32(at, value, true));
  }

  uint64(value: number): void {
    this.put(8, (view, at) => view.setBigUint64(at, BigInt(value), true));
  }

  string(text: string): void {
    const encoded = new TextEncoder().encode(text);
    this.uint64(encoded.length);
    this.grow(encoded.length);
    this.bytes.set(encoded, this.length);
    this.length += encoded.length;
  }

  finished(): Uint8Array {
    this.grow(alignment);
    return this.bytes.subarray(0, aligned(this.length));
  }

  private grow(size: number): void {
    if (this.length + size <= this.bytes.length) return;
    const larger = new Uint8Array(2 * (this.length + size));
    larger.set(this.bytes);
    this.bytes = larger;
    this.view = new DataView(larger.buffer);
  }
}

const aligned = (size: number): number => Math.ceil(size / alignment) * alignment;

function codeOf(value: string | number | boolean | Decimal): number {
  if (typeof value === 'string') return valueCodes.string;
  if (typeof value === 'boolean') return valueCodes.boolean;
  if (value instanceof Decimal || !Number.isInteger(value)) return valueCodes.float32;
  return value < 0 ? valueCodes.int32 : valueCodes.uint32;
}

function putValue(header: Header, code: number, value: string | number | boolean | Decimal): void {
  const number = value instanceof Decimal ? value.value : Number(value);
  if (code === valueCodes.string) header.string(String(value));
  else if (code === valueCodes.boolean) header.put(1, (view, at) => view.setUint8(at, number));
  else if (code === valueCodes.float32) header.put(4, (view, at) => view.setFloat32(at, number, true));
  else header.put(4, (view, at) => view.setInt32(at, number, true));
}

function put(header: Header, value: GgufValue): void {
  if (!Array.isArray(value)) {
    const single = value as string | number | boolean | Decimal;
    header.uint32(codeOf(single));
    putValue(header, codeOf(single), single);
    return;
  }
  // Whole numbers in lists are kinds of tokens, which llama.cpp reads as int32.
  const first = value[0] ?? '';
  const code = typeof first === 'number' ? valueCodes.int32 : codeOf(first);
  header.uint32(valueCodes.list);
  header.uint32(code);
  header.uint64(value.length);
  for (const element of value) putValue(header, code, element);
}

/** Writes a GGUF file, one tensor at a time: https://github.com/ggml-org/ggml/blob/master/docs/gguf.md */
export async function writeGguf(
  path: string,
  metadata: Readonly<Record<string, GgufValue | undefined>>,
  tensors: ReadonlyMap<string, GgufTensor>,
  signal: AbortSignal | undefined,
): Promise<void> {
  const values = Object.entries(metadata).filter(
    (entry): entry is [string, GgufValue] => entry[1] !== undefined,
  );
  const header = new Header();
  header.uint32(magic);
  header.uint32(version);
  header.uint64(tensors.size);
  header.uint64(values.length);
  for (const [key, value] of values) {
    header.string(key);
    put(header, value);
  }
  let offset = 0;
  for (const [name, tensor] of tensors) {
    header.string(name);
    header.uint32(tensor.shape.length);
    for (const size of tensor.shape.toReversed()) header.uint64(size);
    header.uint32(encodingCodes.get(tensor.encoding) as number);
    header.uint64(offset);
    offset += aligned(encodedBytes(tensor, tensor.encoding));
  }
  await writeOutput(path, signal, async (output) => {
    await output.write(header.finished());
    for (const [name, tensor] of tensors) {
      await output.writeTensor(name, tensor, tensor.encoding);
      await output.write(new Uint8Array(aligned(output.size) - output.size));
    }
  });
}

import { BinaryWriter } from '@bufbuild/protobuf/wire';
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

const aligned = (size: number): number => Math.ceil(size / alignment) * alignment;

function codeOf(value: string | number | boolean | Decimal): number {
  if (typeof value === 'string') return valueCodes.string;
  if (typeof value === 'boolean') return valueCodes.boolean;
  if (value instanceof Decimal || !Number.isInteger(value)) return valueCodes.float32;
  return value < 0 ? valueCodes.int32 : valueCodes.uint32;
}

function putText(header: BinaryWriter, text: string): void {
  const bytes = Buffer.from(text);
  header.fixed64(bytes.length).raw(bytes);
}

function putValue(header: BinaryWriter, code: number, value: string | number | boolean | Decimal): void {
  const number = value instanceof Decimal ? value.value : Number(value);
  if (code === valueCodes.string) putText(header, String(value));
  else if (code === valueCodes.boolean) header.bool(number !== 0);
  else if (code === valueCodes.float32) header.float(Math.fround(number));
  else header.fixed32(number >>> 0);
}

function put(header: BinaryWriter, value: GgufValue): void {
  if (!Array.isArray(value)) {
    const single = value as string | number | boolean | Decimal;
    header.fixed32(codeOf(single));
    putValue(header, codeOf(single), single);
    return;
  }
  // Whole numbers in lists are kinds of tokens, which llama.cpp reads as int32.
  const first = value[0] ?? '';
  const code = typeof first === 'number' ? valueCodes.int32 : codeOf(first);
  header.fixed32(valueCodes.list);
  header.fixed32(code);
  header.fixed64(value.length);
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
  // Protobuf's fixed-size numbers have the lower byte first, as those of GGUF do.
  const header = new BinaryWriter();
  header.fixed32(magic);
  header.fixed32(version);
  header.fixed64(tensors.size);
  header.fixed64(values.length);
  for (const [key, value] of values) {
    putText(header, key);
    put(header, value);
  }
  let offset = 0;
  for (const [name, tensor] of tensors) {
    putText(header, name);
    header.fixed32(tensor.shape.length);
    for (const size of tensor.shape.toReversed()) header.fixed64(size);
    header.fixed32(encodingCodes.get(tensor.encoding) as number);
    header.fixed64(offset);
    offset += aligned(encodedBytes(tensor, tensor.encoding));
  }
  await writeOutput(path, signal, async (output) => {
    const pad = (): Promise<void> => output.write(new Uint8Array(aligned(output.size) - output.size));
    await output.write(header.finish());
    await pad();
    for (const [name, tensor] of tensors) {
      await output.writeTensor(name, tensor, tensor.encoding);
      await pad();
    }
  });
}

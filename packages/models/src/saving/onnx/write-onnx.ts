/**
 * Writes an ONNX file whose weights come one at a time. The model without them is small: its bytes are made as always,
 * and the weights are put behind its graph's last field. Where a file would be too large for protobuf, they stand in
 * another one beside it.
 */
import { basename } from 'node:path';
import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { type Model, writeModel } from '@murmuration/graph';
import type { CheckpointTensor } from '../../checkpoint.ts';
import { onnxBytesMax } from '../../defaults.ts';
import { encodings } from '../encodings.ts';
import { encodedBytes, type Output, writeOutput } from '../output.ts';

/** Numbers of fields in onnx.proto. */
const graphField = 7;
const initializerField = 5;
const tensorFields = { dims: 1, type: 2, name: 8, rawData: 9, externalData: 13, location: 14 };
const float32Code = 1;
const externalLocation = 1;

const { float32 } = encodings;
const { LengthDelimited, Varint } = WireType;

interface Weight {
  readonly name: string;
  readonly tensor: CheckpointTensor;
}

/** Where a field begins that has so many bytes. */
const startOfBytes = (field: number, length: number, writer = new BinaryWriter()): Uint8Array =>
  writer.tag(field, LengthDelimited).uint64(length).finish();

/** A tensor up to its values. */
function headOf({ name, tensor: { shape } }: Weight): BinaryWriter {
  const writer = new BinaryWriter();
  for (const size of shape) writer.tag(tensorFields.dims, Varint).uint64(size);
  writer.tag(tensorFields.type, Varint).uint32(float32Code);
  return writer.tag(tensorFields.name, LengthDelimited).string(name);
}

/** A tensor whose values are in another file. */
function pointerTo(weight: Weight, file: string, offset: number): Uint8Array {
  const facts = { location: file, offset, length: encodedBytes(weight.tensor, float32) };
  const writer = headOf(weight);
  for (const [key, value] of Object.entries(facts)) {
    writer.tag(tensorFields.externalData, LengthDelimited).fork();
    writer.tag(1, LengthDelimited).string(key).tag(2, LengthDelimited).string(String(value)).join();
  }
  return writer.tag(tensorFields.location, Varint).uint32(externalLocation).finish();
}

/** Writes a model up to its weights, `write` for these as fields of the graph, and what follows. */
async function writeAround(
  output: Output,
  model: Model,
  bytesOfWeights: number,
  write: () => Promise<void>,
): Promise<void> {
  const message = writeModel(model);
  const reader = new BinaryReader(message);
  let start = 0;
  for (let [field, type] = reader.tag(); field !== graphField; [field, type] = reader.tag()) {
    reader.skip(type);
    start = reader.pos;
  }
  const graph = reader.bytes();
  const length = graph.length + bytesOfWeights;
  await output.write(Buffer.concat([message.subarray(0, start), startOfBytes(graphField, length), graph]));
  await write();
  await output.write(message.subarray(reader.pos));
}

/**
 * Writes a model whose `initializers` lack the weights in `tensors`. Returns the name of the second file if there is
 * one: `model.onnx_data` beside `model.onnx`.
 */
export async function writeOnnx(
  path: string,
  model: Model,
  {
    tensors,
    signal,
    bytesMax = onnxBytesMax,
  }: {
    readonly tensors: ReadonlyMap<string, CheckpointTensor>;
    readonly signal: AbortSignal | undefined;
    readonly bytesMax?: number | undefined;
  },
): Promise<string | undefined> {
  const weights = [...tensors].map(([name, tensor]): Weight => ({ name, tensor }));
  const bytesOf = ({ tensor }: Weight): number => encodedBytes(tensor, float32);
  const starts = weights.map((weight) => {
    const start = startOfBytes(tensorFields.rawData, bytesOf(weight), headOf(weight));
    return Buffer.concat([startOfBytes(initializerField, start.length + bytesOf(weight)), start]);
  });
  const inside = weights.reduce((sum, weight, at) => sum + (starts[at]?.length ?? 0) + bytesOf(weight), 0);
  if (inside <= bytesMax) {
    await writeOutput(path, signal, (output) =>
      writeAround(output, model, inside, async () => {
        for (const [at, { name, tensor }] of weights.entries()) {
          await output.write(starts[at] as Uint8Array);
          await output.writeTensor(name, tensor, float32);
        }
      }),
    );
    return undefined;
  }
  const other = `${basename(path)}_data`;
  const pointers = new BinaryWriter();
  await writeOutput(`${path}_data`, signal, async (output) => {
    for (const weight of weights) {
      pointers.tag(initializerField, LengthDelimited).bytes(pointerTo(weight, other, output.size));
      await output.writeTensor(weight.name, weight.tensor, float32);
    }
  });
  const all = pointers.finish();
  await writeOutput(path, signal, (output) =>
    writeAround(output, model, all.length, () => output.write(all)),
  );
  return other;
}

/**
 * Writes an ONNX file whose weights come one at a time. The model without them is small: its bytes are made as always,
 * and the weights are put behind its graph's last field. Where a file would be too large for protobuf, they stand in
 * another one beside it.
 */
import { basename } from 'node:path';
import { type Model, writeModel } from '@murmuration/graph';
import type { CheckpointTensor } from '../../checkpoint.ts';
import { onnxBytesMax } from '../../defaults.ts';
import { encodings } from '../encodings.ts';
import { encodedBytes, type Output, writeOutput } from '../output.ts';
import { bytesField, joined, numberField, splitField, startOfBytes } from './protobuf.ts';

/** Numbers of fields in onnx.proto. */
const graphField = 7;
const initializerField = 5;
const tensorFields = { dims: 1, type: 2, name: 8, rawData: 9, externalData: 13, location: 14 };
const float32Code = 1;
const externalLocation = 1;

const { float32 } = encodings;
const text = new TextEncoder();

interface Weight {
  readonly name: string;
  readonly tensor: CheckpointTensor;
}

/** A tensor up to its values. */
function headOf({ name, tensor: { shape } }: Weight): Uint8Array {
  return joined([
    ...shape.map((size) => numberField(tensorFields.dims, size)),
    numberField(tensorFields.type, float32Code),
    bytesField(tensorFields.name, text.encode(name)),
  ]);
}

/** A tensor whose values are in another file. */
function pointerTo(weight: Weight, file: string, offset: number): Uint8Array {
  const facts = { location: file, offset, length: encodedBytes(weight.tensor, float32) };
  return joined([
    headOf(weight),
    ...Object.entries(facts).map(([key, value]) =>
      bytesField(
        tensorFields.externalData,
        joined([bytesField(1, text.encode(key)), bytesField(2, text.encode(String(value)))]),
      ),
    ),
    numberField(tensorFields.location, externalLocation),
  ]);
}

/** Writes a model up to its weights, `write` for these as fields of the graph, and what follows. */
async function writeAround(
  output: Output,
  model: Model,
  bytesOfWeights: number,
  write: () => Promise<void>,
): Promise<void> {
  const { before, value, after } = splitField(writeModel(model), graphField);
  await output.write(joined([before, startOfBytes(graphField, value.length + bytesOfWeights), value]));
  await write();
  await output.write(after);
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
    const start = joined([headOf(weight), startOfBytes(tensorFields.rawData, bytesOf(weight))]);
    return joined([startOfBytes(initializerField, start.length + bytesOf(weight)), start]);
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
  const pointers: Uint8Array[] = [];
  await writeOutput(`${path}_data`, signal, async (output) => {
    for (const weight of weights) {
      pointers.push(bytesField(initializerField, pointerTo(weight, other, output.size)));
      await output.writeTensor(weight.name, weight.tensor, float32);
    }
  });
  const all = joined(pointers);
  await writeOutput(path, signal, (output) =>
    writeAround(output, model, all.length, () => output.write(all)),
  );
  return other;
}

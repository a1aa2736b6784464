import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom, fromHalves } from '@murmuration/base';
import { createGraphBuilder, int, writeModel } from '@murmuration/graph';
import { InferenceSession, Tensor } from 'onnxruntime-node';
import { type DevicePiece, readOnDevice } from '../../../src/autodiff/frozen/device-reading.ts';
import { storedWidths } from '../../../src/autodiff/frozen/frozen-weights.ts';
import { readWeights, storeWeights } from '../../../src/autodiff/frozen/store-weights.ts';

/** It has more than 2 MiB as float32, so a product reads it in two parts. */
const [rows, width] = [4_097, 128];
const random = createRandom('table');
const values = Float32Array.from({ length: rows * width }, () => random.unit() - 0.4);

/** A tied embedding and head, and the head's backward product. */
const graph = createGraphBuilder('tied');
const table = graph.input('table', 'float32', [rows, width]);
const found = graph.node('Gather', [table, graph.input('tokens', 'int64', [2])]);
graph.output(
  graph.node('Gemm', [graph.node('Gemm', [found, table], { transB: int(1) }), table], {}, 'y'),
  'float32',
);
const tokens = new Tensor('int64', BigInt64Array.of(3n, BigInt(rows - 1)), [2]);

function tensorOf(blob: Uint8Array, { type, storedType, shape, offset, bytes }: DevicePiece): Tensor {
  const { buffer } = blob.slice(offset, offset + bytes);
  if (storedType === 'float16') return new Tensor('float32', fromHalves(new Uint16Array(buffer)), shape);
  return new Tensor(type === 'int8' ? new Int8Array(buffer) : new Uint8Array(buffer), shape);
}

async function resultOf(model: Uint8Array, feeds: Record<string, Tensor>): Promise<Float32Array> {
  const session = await InferenceSession.create(model, { intraOpNumThreads: 1 });
  return (await session.run({ ...feeds, tokens })).y?.data as Float32Array;
}

for (const bits of storedWidths)
  test(`readOnDevice computes with the values that are stored on ${bits} bits`, async () => {
    const weights = [{ name: table, shape: [rows, width], bits }];
    const blob = storeWeights(weights, { tensor: () => values });
    const exact = new Tensor(readWeights(weights, blob).tensor(table), [rows, width]);
    const expected = await resultOf(writeModel(graph.model()), { table: exact });
    const { model, pieces } = readOnDevice(graph.model(), weights, false);
    const feeds = Object.fromEntries(pieces.map((piece) => [piece.name, tensorOf(blob, piece)]));
    const errors = (await resultOf(writeModel(model), feeds)).map(
      (value, at) => value - (expected[at] as number),
    );
    assert.ok(Math.hypot(...errors) < 1e-5 * Math.hypot(...expected));
    // Both products share their parts.
    assert.equal(pieces.filter(({ name, isTable }) => !isTable && name.includes(':numbers')).length, 2);
  });

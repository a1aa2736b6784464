import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createGraphBuilder } from '@murmuration/graph';
import { InferenceSession, Tensor } from 'onnxruntime-node';
import { saveLargeOnnx } from '../src/index.ts';
import { temporaryFolder } from './setting.ts';

test('saveLargeOnnx writes a graph and its weights, which onnxruntime runs', async (t) => {
  const graph = createGraphBuilder('sum');
  const shape = [2 ** 18];
  const data = new Float32Array(2 ** 18).map((_, at) => at);
  const weight = graph.initializer({ name: 'weight', type: 'float32', shape, data });
  const scaled = graph.node('Mul', [graph.input('x', 'float32', [1]), graph.float32(2)]);
  graph.output(graph.node('Add', [scaled, weight], {}, 'y'), 'float32', shape);
  const folder = temporaryFolder(t);
  const path = join(folder, 'model.onnx');
  await saveLargeOnnx(path, graph.model());
  assert.deepEqual(readdirSync(folder).sort(), ['model.onnx', 'model.onnx_data']);
  assert.ok(statSync(path).size < 1_000 && readFileSync(`${path}_data`).equals(new Uint8Array(data.buffer)));
  const session = await InferenceSession.create(path);
  const { y } = await session.run({ x: new Tensor('float32', [3], [1]) });
  assert.deepEqual(
    y?.data,
    data.map((value) => value + 6),
  );
});

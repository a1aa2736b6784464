import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readModel } from '@murmuration/graph';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { continuingGraphOf, saveOnnx } from '../../src/index.ts';
import { createReader } from '../graphs/continuing.ts';
import { temporaryFolder } from '../setting.ts';

for (const [where, fileBytesMax] of [
  ['inside', undefined],
  ['beside it', 1_000],
] as const)
  test(`an ONNX file gives the logits of transformers, with its weights ${where}`, async (t) => {
    const folder = temporaryFolder(t);
    const { checkpoint, tokens, logits } = readFixture('llama');
    await saveOnnx(folder, checkpoint, { fileBytesMax });
    const file = join(folder, 'onnx/model.onnx');
    assert.equal(existsSync(`${file}_data`), fileBytesMax !== undefined);
    const model = continuingGraphOf(checkpoint);
    const reader = await createReader(model, file);
    const given = await reader.read(tokens);
    assert.equal(given.length, logits.length);
    assert.ok(given.every((value, index) => Math.abs(value - (logits[index] as number)) < 1e-4));
    const { graph } = readModel(readFileSync(file), {
      external: (location, offset, length) =>
        readFileSync(join(folder, 'onnx', location)).subarray(offset, offset + length),
    });
    const byName = (initializers: typeof graph.initializers) =>
      new Map(initializers.map((tensor) => [tensor.name, Array.from(tensor.data as Float32Array)]));
    assert.deepEqual(byName(graph.initializers), byName(model.graph.initializers));
    const { model: genai } = JSON.parse(readFileSync(join(folder, 'genai_config.json'), 'utf8'));
    assert.equal(genai.decoder.num_hidden_layers, checkpoint.config.num_hidden_layers);
  });

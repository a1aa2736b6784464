import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Command } from 'commander';
import { addExport } from '../../src/commands/export.ts';

function run(...words: string[]): Promise<unknown> {
  const program = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
  addExport(program);
  return program.parseAsync(['export', ...words], { from: 'user' });
}

test("export names llama.cpp's command for a quantization that it lacks", async () => {
  await assert.rejects(
    run('x.gguf', '--dtype', 'q4_k_m'),
    /llama-quantize model.gguf model-q4_k_m.gguf Q4_K_M$/,
  );
  await assert.rejects(
    run('x.gguf', '--dtype', 'half'),
    /Allowed choices are float32, bfloat16, float16, q8_0/,
  );
});

test('export refuses --ollama with another format', async () => {
  for (const words of [['x.gguf'], ['x.onnx'], ['x', '--adapter'], ['x', '--onnx']])
    await assert.rejects(run(...words, '--ollama'), { code: 'bad-option', message: /--ollama/ });
});

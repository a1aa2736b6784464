/** The real llama.cpp reads what `murmur export` writes. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import {
  type Checkpoint,
  type CheckpointAdapter,
  type CheckpointTensor,
  mergePart,
  openCheckpoint,
  saveGguf,
  saveGgufAdapters,
} from '@murmuration/models';
import { runMurmur } from '../packages/cli/test/murmur-process.ts';
import { withTrainedPart } from '../packages/models/test/parts/trained-part.ts';
import { folderOf, readFixture, temporaryFolder } from '../packages/models/test/setting.ts';
import { condaPackage } from '../scripts/conda-package.ts';
import { startLlamaServer } from './llama-server.ts';
import { logProbabilitiesOf } from './log-probabilities.ts';

const { bin, skip } = condaPackage('llama.cpp');

const prompt = [70, 101, 45, 200, 99, 120, 77, 64];

/** Of each token, after the prompt. */
async function logProbabilities(model: string, ...more: string[]): Promise<ReadonlyMap<number, number>> {
  const exact = ['--cache-type-k', 'f32', '--cache-type-v', 'f32', '--flash-attn', 'off'];
  const server = await startLlamaServer(bin, model, [...exact, '--threads', '1', ...more]);
  try {
    // Only a token that is a whole character has its probabilities in the answer.
    const how = { n_predict: 1, n_probs: 1_000, temperature: 0, grammar: 'root ::= "a"' };
    const [{ top_logprobs: all }] = (await server.post('/completion', { prompt, ...how }))
      .completion_probabilities;
    assert.ok(all.length > 250);
    return new Map(all.map(({ id, logprob }: { id: number; logprob: number }) => [id, logprob]));
  } finally {
    await server.stop();
  }
}

const distance = (one: ReadonlyMap<number, number>, other: ReadonlyMap<number, number>): number =>
  Math.max(...[...one].map(([id, value]) => Math.abs(value - (other.get(id) ?? Number.NaN))));

async function assertAdapts(folder: string, errorShare: number): Promise<void> {
  const base = await logProbabilities(join(folder, 'base.gguf'));
  const adapted = await logProbabilities(join(folder, 'base.gguf'), '--lora', join(folder, 'lora.gguf'));
  const merged = await logProbabilities(join(folder, 'merged.gguf'));
  const [change, error] = [distance(base, merged), distance(adapted, merged)];
  assert.ok(
    change > 0.05 && error < errorShare * change,
    `the adapters change ${change}, with an error of ${error}`,
  );
}

/** On every matrix of every layer, with unlike ranks and scales. */
function adapted(checkpoint: Checkpoint): {
  adapters: CheckpointAdapter[];
  merged: Map<string, CheckpointTensor>;
} {
  const inputsFirst = checkpoint.config.model_type === 'gpt2';
  const merged = new Map(checkpoint.tensors);
  const matrices = [...merged].filter(([name, { shape }]) => shape.length === 2 && /\.\d+\./.test(name));
  const adapters = matrices.map(([weight, tensor], at): CheckpointAdapter => {
    const [inputs, outputs] = inputsFirst ? tensor.shape : tensor.shape.toReversed();
    const [rank, scale] = [2 + (at % 3), 1 + (at % 2)];
    const wave = (length: number) => Float32Array.from({ length }, (_, i) => 0.2 * Math.sin(at + i * i));
    const [a, b, sum] = [wave(inputs * rank), wave(rank * outputs), tensor.read().slice()];
    for (let input = 0; input < inputs; input++)
      for (let output = 0; output < outputs; output++)
        for (let inner = 0; inner < rank; inner++)
          sum[inputsFirst ? input * outputs + output : output * inputs + input] +=
            scale * a[input * rank + inner] * b[inner * outputs + output];
    merged.set(weight, { ...tensor, read: () => sum });
    return {
      weight,
      scale,
      a: { shape: [inputs, rank], read: () => a },
      b: { shape: [rank, outputs], read: () => b },
    };
  });
  return { adapters, merged };
}

/** llama.cpp aborts on a Gemma 3 without a layer of full attention, which is every sixth. */
function withSixLayers(checkpoint: Checkpoint): Checkpoint {
  const tensors = [0, 2, 4].flatMap((first) =>
    [...checkpoint.tensors].map(
      ([name, tensor]) => [name.replace(/\d+/, (at) => `${first + Number(at)}`), tensor] as const,
    ),
  );
  const types = [...Array(5).fill('sliding_attention'), 'full_attention'];
  const config = {
    ...checkpoint.config,
    num_hidden_layers: 6,
    layer_types: types,
  };
  return { ...checkpoint, config, tensors: new Map(tensors) };
}

async function murmur(...words: string[]): Promise<void> {
  const { code, stderr } = await runMurmur(...words);
  assert.equal(code, 0, stderr);
}

describe('llama.cpp', { skip }, () => {
  for (const name of 'llama llama3 qwen2 qwen3 gemma2 gemma3 phi3 gpt2 gptneox olmo2 olmo3 smollm3 granite qwen35 ministral3 gemma4 gemma4-k-eq-v'.split(
    ' ',
  ))
    test(`computes the merged model from the base and the adapters: ${name}`, async (t) => {
      const folder = folderOf(t, readFixture(name));
      const checkpoint = name === 'gemma3' ? withSixLayers(openCheckpoint(folder)) : openCheckpoint(folder);
      const { adapters, merged } = adapted(checkpoint);
      const options = { storage: 'float32' } as const;
      await saveGguf(join(folder, 'base.gguf'), checkpoint, options);
      await saveGguf(join(folder, 'merged.gguf'), { ...checkpoint, tensors: merged }, options);
      await saveGgufAdapters(join(folder, 'lora.gguf'), { ...checkpoint, adapters }, options);
      await assertAdapts(folder, 0.002);
    });

  // llama.cpp reads Gemma's GELU from a table in float16.
  for (const [name, errorMax] of Object.entries({
    qwen35: 1e-4,
    ministral3: 1e-4,
    gemma4: 5e-3,
    'gemma4-k-eq-v': 5e-3,
  }))
    test(`computes our logits from the export of a run: ${name}`, async (t) => {
      const folder = folderOf(t, readFixture(name));
      const checkpoint = openCheckpoint(folder);
      const store = ['--store', join(temporaryFolder(t), 'run')];
      await murmur(
        'init',
        ...store,
        '--model',
        folder,
        '--train',
        'lora',
        '--frozen-bits',
        '32',
        '--context',
        '16',
      );
      await murmur('export', join(folder, 'own.gguf'), '--dtype', 'float32', ...store);
      const error = distance(
        await logProbabilities(join(folder, 'own.gguf')),
        await logProbabilitiesOf(checkpoint, prompt),
      );
      assert.ok(error < errorMax, `${error}`);
    });

  test('computes a trunk with a part as a dense model', async (t) => {
    const folder = folderOf(t, readFixture('llama'));
    const path = withTrainedPart(openCheckpoint(folder), 32);
    await saveGguf(join(folder, 'path.gguf'), mergePart(path), { storage: 'float32' });
    const theirs = await logProbabilities(join(folder, 'path.gguf'));
    assert.ok(distance(theirs, await logProbabilitiesOf(openCheckpoint(folder), prompt)) > 0.05);
    assert.ok(distance(theirs, await logProbabilitiesOf(path, prompt)) < 1e-3);
  });

  test('applies the adapters in the exports of a run that has trained, in float16', async (t) => {
    const folder = folderOf(t, readFixture('llama'));
    const store = ['--store', join(temporaryFolder(t), 'run')];
    const sizes = [
      '--context',
      '16',
      '--batch',
      '2',
      '--steps',
      '20',
      '--rounds',
      '3',
      '--learning-rate',
      '0.01',
    ];
    await murmur('init', ...store, '--model', folder, '--train', 'lora', ...sizes);
    await murmur('export', join(folder, 'base.gguf'), ...store);
    const text = fileURLToPath(new URL('../packages/engine/test/fixtures/french.txt', import.meta.url));
    const here = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--threads', '1', '--json'];
    await murmur('start', ...store, '--data', text, ...here);
    await murmur('export', join(folder, 'merged.gguf'), ...store);
    await murmur('export', join(folder, 'lora.gguf'), '--adapter', ...store);
    await assertAdapts(folder, 0.02);
  });

  test('quantizes an export by the command that --dtype q4_k_m names', async (t) => {
    const folder = temporaryFolder(t);
    const store = ['--store', join(folder, 'run')];
    const [whole, small] = [join(folder, 'model.gguf'), join(folder, 'model-q4_k_m.gguf')];
    // A block of Q4_K has 256 values.
    await murmur('init', ...store, '--width', '256', '--layers', '1', '--heads', '4', '--context', '32');
    await murmur('export', whole, ...store);
    const { stderr } = await runMurmur('export', small, '--dtype', 'q4_k_m', ...store);
    const [program = '', ...words] = /llama-quantize .*/.exec(stderr)?.[0].split(' ') ?? [];
    execFileSync(join(bin, program), words, { cwd: folder, stdio: 'pipe' });
    assert.ok(statSync(small).size < 0.4 * statSync(whole).size);
    assert.ok([...openCheckpoint(small).tensors.values()].some(({ storage }) => storage === 'Q4_K'));
    const error = distance(await logProbabilities(small), await logProbabilities(whole));
    assert.ok(error > 0 && error < 0.3, `${error}`);
  });
});

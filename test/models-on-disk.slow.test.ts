import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { isCheckpoint, modelNameOf, openCheckpoint } from '@murmuration/models';
import { planTraining } from '@murmuration/run';
import { readFixture, temporaryFolder } from '../packages/models/test/setting.ts';
import { modelsOnDisk } from '../packages/run/src/review/models-on-disk.ts';

const files = readFixture('qwen3');
const gguf = files.get('model.gguf') as Buffer;
const folder = [...files].filter(([name]) => name !== 'model.gguf');

function put(path: string, bytes: string | Uint8Array): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, bytes);
  return path;
}

/** The fixture with other strings in its header, which must keep its length. */
function edited(strings: Readonly<Record<string, string>>): Buffer {
  const stored = (text: string): string => `${String.fromCharCode(text.length).padEnd(8, '\0')}${text}`;
  let bytes = gguf.toString('latin1');
  for (const [from, to] of Object.entries(strings)) {
    assert.ok(bytes.includes(stored(from)), from);
    bytes = bytes.replace(stored(from), stored(to));
  }
  assert.equal(bytes.length, gguf.length);
  return Buffer.from(bytes, 'latin1');
}

function newHome(t: TestContext): string {
  const [home, { env }] = [temporaryFolder(t), process];
  const earlier = { ...env };
  t.after(() => Object.assign(env, earlier));
  const unset = 'HF_HOME HF_HUB_CACHE HUGGINGFACE_HUB_CACHE XDG_CACHE_HOME OLLAMA_MODELS'.split(' ');
  for (const name of unset) delete env[name];
  Object.assign(env, { HOME: home, USERPROFILE: home });
  return home;
}

/** The machine's own Ollama service may have models, too. */
const modelsIn = async (home: string) => (await modelsOnDisk()).filter(({ path }) => path.startsWith(home));

function pull(root: string, name: string, bytes: Uint8Array, layer: object = {}, ...more: object[]): string {
  const hash = createHash('sha256').update(bytes).digest('hex');
  const weights = { mediaType: 'application/vnd.ollama.image.model', digest: `sha256:${hash}`, ...layer };
  put(join(root, 'manifests', name), JSON.stringify({ layers: [weights, ...more] }));
  return put(join(root, 'blobs', `sha256-${hash}`), bytes);
}

function snapshot(home: string, name: string, content: Iterable<readonly [string, Uint8Array]>, digit = 'a') {
  const path = join(home, '.cache/huggingface/hub', `models--${name}`, 'snapshots', digit.repeat(40));
  for (const [file, bytes] of content) put(join(path, file), bytes);
  return path;
}

test('modelsOnDisk lists each model of the three programs once, with its size', async (t) => {
  const home = newHome(t);
  process.env.OLLAMA_MODELS = join(home, 'disk/ollama');
  const ollama = join(home, '.ollama/models');
  snapshot(home, 'Qwen--Tiny', folder, 'a');
  put(join(home, '.cache/huggingface/hub/models--Qwen--Tiny/refs/main'), 'b'.repeat(40));
  pull(ollama, 'registry.ollama.ai/library/diary/latest', gguf, { from: 'qwen3:0.6b' });
  put(join(home, '.lmstudio-home-pointer'), `${join(home, 'studio')}\n`);
  put(join(home, 'studio/settings.json'), JSON.stringify({ downloadsFolder: join(home, 'disk/studio') }));
  const expected = [
    ['Hugging Face', 'Qwen/Tiny', snapshot(home, 'Qwen--Tiny', folder, 'b')],
    ['Hugging Face', 'tiny-Q8', join(snapshot(home, 'Qwen--Z', [['tiny-Q8.gguf', gguf]]), 'tiny-Q8.gguf')],
    ['Ollama', 'hf.co/a/b:F16', pull(process.env.OLLAMA_MODELS, 'hf.co/a/b/F16', gguf)],
    ['Ollama', 'qwen3:0.6b', pull(ollama, 'registry.ollama.ai/library/qwen3/0.6b', gguf)],
    ['LM Studio', 'moved', put(join(home, 'disk/studio/a/b/moved.gguf'), gguf)],
    ['LM Studio', 'usual', put(join(home, '.lmstudio/models/a/b/usual.gguf'), gguf)],
    ['LM Studio', 'older', put(join(home, '.cache/lm-studio/models/a/b/older.gguf'), gguf)],
  ];
  const { config, tensors } = openCheckpoint(expected[0]?.[2] as string);
  const weights = [...tensors.values()].reduce((sum, tensor) => sum + tensor.read().length, 0);
  assert.deepEqual(
    await modelsIn(home),
    expected.map(([source, name, path]) => ({ name, path, source, weights, vocabulary: config.vocab_size })),
  );
});

test('modelsOnDisk skips what is incomplete, damaged, unsupported or no language model', async (t) => {
  const home = newHome(t);
  const weights = files.get('model.safetensors') as Buffer;
  const withConfig = (more: object) =>
    Buffer.from(JSON.stringify({ ...JSON.parse(String(files.get('config.json'))), ...more }));
  const changes = {
    half: ['model.safetensors', weights.subarray(0, -1)],
    pooled: ['modules.json', Buffer.from('[]')],
    headless: ['config.json', withConfig({ architectures: ['Qwen3Model'] })],
    awq: ['config.json', withConfig({ quantization_config: { quant_method: 'awq' } })],
    experts: ['config.json', withConfig({ model_type: 'qwen3_moe' })],
    damaged: ['config.json', Buffer.from('{')],
  } as const;
  for (const [name, change] of Object.entries(changes)) snapshot(home, `a--${name}`, [...folder, change]);
  for (const missing of ['tokenizer.json', 'model.safetensors'])
    snapshot(
      home,
      `a--${missing.split('.')[0]}`,
      folder.filter(([name]) => name !== missing),
    );
  snapshot(home, 'a--Tiny-Reranker', folder);
  const ollama = join(home, '.ollama/models');
  const library = 'registry.ollama.ai/library';
  pull(ollama, `${library}/adapted/latest`, gguf, {}, { mediaType: 'application/vnd.ollama.image.adapter' });
  pull(ollama, `${library}/absent/latest`, gguf, { digest: `sha256:${'0'.repeat(64)}` });
  put(join(ollama, 'manifests', library, 'damaged/latest'), 'null');
  const studio = join(home, '.lmstudio/models/a/b');
  put(join(home, '.lmstudio/settings.json'), '{');
  put(join(studio, 'half.gguf'), gguf.subarray(0, gguf.length / 2));
  put(join(studio, 'downloading.gguf.part'), gguf);
  put(join(studio, 'mmproj.gguf'), edited({ qwen3: 'clip0' }));
  put(join(studio, 'split.gguf'), edited({ qwen2: 'novel' }));
  // The file's type is 1, which stands for mean pooling.
  const pooling = { 'general.file_type': 'qwen3.pooling_type', 'general.size_label': 'general.sizelabel' };
  put(join(studio, 'pooled.gguf'), edited(pooling));
  symlinkSync(dirname(studio), join(dirname(studio), 'loop'), 'junction');
  put(join(studio, 'whole.gguf'), gguf);
  assert.deepEqual(
    (await modelsIn(home)).map(({ name }) => name),
    ['whole'],
  );
});

test('a run from a file of Ollama is named after the model, not after a hash or a path', async (t) => {
  const home = newHome(t);
  const root = join(home, '.ollama/models');
  const bytes = edited({ Qwen3: '/u/me' });
  const model = pull(root, 'registry.ollama.ai/library/diary/latest', bytes, { from: 'tiny:0.6b' });
  pull(root, 'registry.ollama.ai/library/tiny/0.6b', bytes, { from: model });
  assert.ok(isCheckpoint(model));
  assert.equal(openCheckpoint(model).origin?.name, 'tiny-0.6b');
  const plan = await planTraining({
    model,
    directory: join(home, 'run'),
    data: [fileURLToPath(new URL('../packages/engine/test/fixtures/french.txt', import.meta.url))],
  });
  assert.equal(plan.run.name, 'tiny-0.6b');
  assert.equal(modelNameOf(pull(root, 'hf.co/me/Tiny/latest', edited({ Qwen3: 'Other' }))), 'Tiny');
  assert.equal(modelNameOf(put(join(home, `sha256-${'0'.repeat(64)}`), gguf)), 'Qwen3');
  assert.ok(!isCheckpoint(put(join(home, 'short'), 'GG')));
});

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { hubNameOf, hubSettings, parseHubName } from '../../src/hub/index.ts';

test('parseHubName reads names, revisions, quantizations and addresses of pages', () => {
  const repository = 'Qwen/Qwen2.5-0.5B';
  for (const [text, expected] of [
    [repository, { repository }],
    [`${repository}@refs/pr/3`, { repository, revision: 'refs/pr/3' }],
    [`hf.co/${repository}:Q8_0`, { repository, quantization: 'Q8_0' }],
    [`${repository}@v1:a.gguf`, { repository, revision: 'v1', quantization: 'a.gguf' }],
    [`https://huggingface.co/${repository}/`, { repository }],
    [
      `https://huggingface.co/${repository}/blob/v1/a.gguf?download=true`,
      { repository, revision: 'v1', quantization: 'a.gguf' },
    ],
    ['distilgpt2', { repository: 'distilbert/distilgpt2' }],
  ] as const)
    assert.deepEqual(parseHubName(text), expected, text);
});

test('hubNameOf takes no path for a name, so that none is sent to the hub', () => {
  for (const text of [
    './a/b',
    '../b',
    '/a/b',
    'a/b/c',
    'a/b/',
    'a/model.onnx',
    'a/b.gguf',
    'b.gguf',
    'C:\\a',
    'C:a',
    'a/b@../../c',
  ])
    assert.equal(hubNameOf(text), undefined, text);
  assert.throws(() => hubNameOf('llama3.2:1b'), /Ollama name.*search=llama3\.2/);
  assert.throws(() => hubNameOf('SmolLM2'), /not a local file or folder.*owner\/name/);
});

test('hubNameOf prefers an existing path; hubSettings follows the variables of Python', (t) => {
  const [earlier, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), 'murmuration-hub-'))];
  t.after(() => {
    process.chdir(earlier);
    rmSync(folder, { recursive: true });
  });
  process.chdir(folder);
  assert.ok(hubNameOf('a/b'));
  mkdirSync('a/b', { recursive: true });
  assert.equal(hubNameOf('a/b'), undefined);

  writeFileSync('token', 'stored\n');
  const env = { HF_HOME: folder };
  assert.deepEqual(hubSettings(env), {
    endpoint: 'https://huggingface.co',
    cache: join(folder, 'hub'),
    token: 'stored',
    isOffline: false,
    timeoutMs: 30_000,
  });
  assert.equal(hubSettings({ ...env, HF_TOKEN: 'given' }).token, 'given');
  assert.equal(hubSettings({ ...env, HF_HUB_DISABLE_IMPLICIT_TOKEN: '1' }).token, undefined);
  assert.equal(hubSettings({ ...env, HF_HUB_CACHE: '~/c' }).cache, join(homedir(), 'c'));
  assert.equal(hubSettings({ XDG_CACHE_HOME: 'a' }).cache, resolve('a/huggingface/hub'));
  assert.deepEqual(
    ['1', 'TRUE', '0'].map((HF_HUB_OFFLINE) => hubSettings({ ...env, HF_HUB_OFFLINE }).isOffline),
    [true, true, false],
  );
});

/** Every command that takes a model takes its Hugging Face name. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type Exit, exitOf, murmur } from '../packages/cli/test/murmur-process.ts';
import { folderOf, readFixture, temporaryFolder } from '../packages/models/test/setting.ts';
import { llamaHeader, type MockFile, startMockHub } from './mock-hub.ts';

const llama = readFixture('llama');
const gguf = llama.get('model.gguf') as Buffer;
const large = llamaHeader({ width: 131_072, layers: 24 });

async function setUp(t: TestContext) {
  const hub = await startMockHub(t, {
    'us/tiny': { files: llama },
    'us/tiny-GGUF': {
      files: new Map([
        ['tiny-Q8_0.gguf', gguf],
        ['tiny-bf16.gguf', Buffer.alloc(9)],
        ['tiny.F16.gguf', gguf],
      ]),
    },
    'us/large': {
      files: new Map<string, MockFile>([
        ...llama,
        ['config.json', large.config],
        ['model.safetensors', large],
      ]),
    },
  });
  const folder = temporaryFolder(t);
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(HF_|HUGGING|TRANSFORMERS_)/.test(name),
  );
  const env = { ...Object.fromEntries(inherited), HF_ENDPOINT: hub.endpoint, HF_HOME: folder };
  const run = (...args: string[]): Promise<Exit> =>
    exitOf(spawn(process.execPath, [murmur, ...args], { env, cwd: folder }));
  return { hub, folder, run };
}

test('two commands download one model at once, with progress on stderr and JSON on stdout', async (t) => {
  const { hub, run } = await setUp(t);
  const exits = await Promise.all([
    run('init', '--model', 'us/tiny', '--train', 'lora', '--context', '16', '--json'),
    run('generate', '--model', 'us/tiny', '--bytes', '4', '--json'),
  ]);
  for (const { code, stdout, stderr } of exits) {
    assert.equal(code, 0, stderr);
    JSON.parse(stdout);
  }
  assert.match(
    exits.map(({ stderr }) => stderr).join(''),
    /^downloading tiny: .* of .*B\n(.*\n)*downloaded tiny: /,
  );
  hub.close();
  for (const args of [
    ['model', 'show', 'us/tiny'],
    ['data', 'show', import.meta.filename, '--tokenizer', 'us/tiny'],
    ['eval', '--model', 'us/tiny', '--data', import.meta.filename],
  ]) {
    const { code, stderr } = await run(...args);
    assert.equal(code, 0, stderr);
  }
});

test('a GGUF repository gives Q8_0, or the quantization that is named', async (t) => {
  const { hub, run } = await setUp(t);
  for (const [tag, file] of [
    ['', 'tiny-Q8_0.gguf'],
    [':f16', 'tiny.F16.gguf'],
  ] as const) {
    const { code, stderr } = await run('generate', '--model', `us/tiny-GGUF${tag}`, '--bytes', '4');
    assert.equal(code, 0, stderr);
    assert.ok(hub.requests.at(-1)?.path.endsWith(file));
  }
});

test('a model that is too large is refused from its header, on the hub and on disk', async (t) => {
  const { hub, folder, run } = await setUp(t);
  const local = folderOf(t, [
    ['config.json', large.config],
    ['model.safetensors', large.head],
  ]);
  writeFileSync(join(folder, 'text.txt'), 'some text');
  truncateSync(join(local, 'model.safetensors'), large.size);
  for (const model of ['us/large', local]) {
    const { code, stderr } = await run('init', '--store', 'run', '--model', model);
    assert.equal(code, 1);
    assert.match(
      stderr.replace(/\s+/g, ' '),
      /too large for this machine \(2886\.26 billion parameters\): storing its weights needs at least 11545\.0 GB of disk space.* pass --store with a larger disk/,
    );
  }
  const { stderr } = await run('train', 'us/large', '--store', 'run', '--train', 'all', '--data', 'text.txt');
  assert.match(stderr.replace(/\s+/g, ' '), /training needs at least 75043\.\d GB of memory/);
  assert.deepEqual(hub.downloads(), []);
  assert.ok(!existsSync(join(folder, 'run')));
});

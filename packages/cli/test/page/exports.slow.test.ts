import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { textModel } from '@murmuration/peer';
import { found, saveModel } from '@murmuration/run';
import { split } from 'shlex';
import { runMurmur } from '../simulated-murmur.ts';
import { openDashboard } from './dashboard-client.ts';

const scratch = mkdtempSync(join(tmpdir(), 'murmuration-page-exports-'));
after(() => rmSync(scratch, { recursive: true, force: true }));

async function foundFresh(name: string): Promise<string> {
  const directory = join(scratch, name);
  await found({ directory, name, model: textModel({ context: 32, width: 32, layers: 1, heads: 2 }) });
  return directory;
}

test('/do/export writes each format that it offers, and names the command that uses it', async (t) => {
  const store = join(scratch, "Ann's run");
  const model = join(scratch, 'pretrained');
  await saveModel({ directory: await foundFresh('source'), path: model, kind: 'transformers' });
  const settings = ['--name', 'Garden Club!', '--model', model, '--train', 'lora', '--context', '16'];
  const made = await runMurmur('init', '--store', store, ...settings);
  assert.equal(made.code, 0, made.stderr);
  const dashboard = await openDashboard(t, store);
  const [folder, file, ollama, adapter] = ['model', 'model.gguf', 'ollama', 'adapter'].map(
    (suffix) => `${store}-${suffix}`,
  ) as [string, string, string, string];
  assert.deepEqual((await dashboard.picture()).exports, [
    { format: 'transformers', path: folder },
    { format: 'gguf', path: file },
    { format: 'ollama', path: ollama },
    { format: 'adapter', path: adapter },
  ]);
  const modelfile = join(ollama, 'Modelfile');
  for (const [format, path, written, next] of [
    ['gguf', file, file, ['llama-cli', '-m', file]],
    ['ollama', ollama, modelfile, ['ollama', 'create', 'garden-club', '-f', modelfile]],
    ['adapter', adapter, join(adapter, 'adapter_config.json'), []],
  ] as const) {
    const { body } = await dashboard.ask('/do/export', { format });
    assert.deepEqual(
      [body.path, body.round, split(body.next ?? '')],
      [path, '0', next],
      JSON.stringify(body),
    );
    assert.ok(existsSync(written));
    if (format === 'adapter') continue;
    assert.ok(existsSync(body.gguf));
    assert.deepEqual(split(body.lmStudioImport), ['lms', 'import', '--copy', body.gguf]);
    assert.equal(body.modelfile, format === 'ollama' ? modelfile : undefined);
  }
  const direct = join(scratch, 'direct.gguf');
  await saveModel({ directory: store, path: direct, kind: 'gguf' });
  assert.ok(readFileSync(file).equals(readFileSync(direct)));
  assert.deepEqual((await dashboard.ask('/do/export', { format: 'gguf' })).body, {
    path: file,
    earlier: '0',
  });
  assert.equal((await dashboard.ask('/do/export', { format: 'gguf', replaces: true })).body.round, '0');
});

test('/do/export replaces nothing but an earlier export, and rejects bad bodies', async (t) => {
  const store = await foundFresh('full');
  const dashboard = await openDashboard(t, store);
  const { exports = [] } = await dashboard.picture();
  assert.deepEqual(
    exports.map(({ format }) => format),
    ['transformers', 'gguf', 'ollama'],
  );

  const folder = join(scratch, 'mine');
  const file = join(folder, 'mine.gguf');
  mkdirSync(folder);
  writeFileSync(file, 'mine');
  for (const [format, path] of [
    ['gguf', file],
    ['ollama', folder],
  ]) {
    const { status, body } = await dashboard.ask('/do/export', { format, path, replaces: true });
    assert.equal(status, 409);
    assert.match(body.error?.message ?? '', /not an earlier export/);
  }
  assert.equal(readFileSync(file, 'utf8'), 'mine');

  for (const [param, bad] of [
    ['format', { format: 'pickle' }],
    ['path', { format: 'gguf', path: folder }],
    ['path', { format: 'ollama', path: file }],
  ] as const) {
    const { status, body } = await dashboard.ask('/do/export', bad);
    assert.deepEqual([status, body.error?.param], [400, param]);
  }
  const both = await Promise.all([1, 2].map(() => dashboard.ask('/do/export', { format: 'ollama' })));
  assert.deepEqual(both.map(({ status }) => status).sort(), [200, 409]);
});

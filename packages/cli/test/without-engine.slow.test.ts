import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { createGraphBuilder, float32Tensor, writeModel } from '@murmuration/graph';
import { murmur } from './murmur-process.ts';

/** Makes Node say that it runs on a processor for which onnxruntime has no build. */
const elsewhere = `--import=data:text/javascript,${encodeURIComponent(
  `Object.defineProperty(process, 'arch', { value: 'ia32' })`,
)}`;

const run = (...args: string[]) =>
  spawnSync(process.execPath, [elsewhere, murmur, ...args], { encoding: 'utf8', timeout: 120_000 });

describe('murmur where onnxruntime has no build', () => {
  let directory = '';
  let store = '';
  let file = '';
  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'murmuration-cli-'));
    store = join(directory, 'founder');
    file = join(directory, 'model.onnx');
    const builder = createGraphBuilder('line');
    builder.input('x', 'float32', ['n', 1]);
    builder.initializer(float32Tensor('weight', Float32Array.of(1), [1, 1]));
    builder.output(builder.node('MatMul', ['x', 'weight'], {}, 'y'), 'float32', ['n', 1]);
    writeFileSync(file, writeModel(builder.model()));
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  test('founds a run and looks at it', () => {
    for (const args of [
      ['init', '--store', store, '--width', '32', '--layers', '1', '--heads', '2'],
      ['status', '--store', store],
      ['verify', '--store', store],
      ['model', 'show', file, '--loss', 'mse'],
    ]) {
      const { status, stderr } = run(...args);
      assert.deepEqual({ args, status, stderr }, { args, status: 0, stderr: '' });
    }
  });

  test('says in one line what is missing where it needs the engine', () => {
    for (const args of [
      ['demo', '--directory', join(directory, 'demo'), '--json'],
      ['generate', '--store', store],
      ['generate', '--model', file],
      ['chat', '--store', store, '--once', 'hello'],
      ['serve', '--store', store, '--listen', '0'],
      ['start', '--store', store, '--data', file, '--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns', '--json'],
    ]) {
      const { status, stdout, stderr } = run(...args);
      assert.deepEqual({ args, status, stdout }, { args, status: 1, stdout: '' });
      assert.match(stderr, /^murmur: Cannot load onnxruntime: there is no build for \S+ on ia32\. .*\n$/);
    }
    const { status, stdout, stderr } = run('model', 'check', file, '--loss', 'mse', '--json');
    assert.deepEqual([status, stderr], [1, '']);
    assert.match((JSON.parse(stdout) as { reason: string }).reason, /no build for \S+ on ia32/);
  });
});

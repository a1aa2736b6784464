/** An open language model as people have it on disk is taught and used by the command alone. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { readFixture } from '../packages/checkpoints/test/setting.ts';

const path = (file: string): string => fileURLToPath(new URL(file, import.meta.url));
const murmur = (...args: string[]): string =>
  execFileSync(process.execPath, [path('../packages/cli/bin/murmur.js'), ...args], { encoding: 'utf8' });

describe('a small llama', () => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-open-'));
  after(() => rmSync(directory, { recursive: true, force: true }));
  const folder = join(directory, 'llama');
  mkdirSync(folder);
  for (const [name, bytes] of readFixture('llama')) writeFileSync(join(folder, name), bytes);

  for (const model of [folder, join(folder, 'model.gguf')])
    test(`learns from text, and continues one: ${model.slice(directory.length + 1)}`, () => {
      const store = join(directory, `run-of-${model.length}`);
      const sizes = ['--context', '16', '--batch', '2', '--steps', '2', '--rounds', '1'];
      const founded = murmur('init', '--store', store, '--model', model, '--train', 'lora', ...sizes);
      assert.match(founded, /^run .*parameters, 1 rounds/m);
      const here = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns'];
      const text = path('../packages/engine/test/fixtures/french.txt');
      assert.match(
        murmur('start', '--until-end', '--store', store, '--data', text, ...here),
        /the run is over: round 1,/,
      );
      assert.ok(murmur('generate', '--store', store, '--prompt', 'a', '--bytes', '9').length > 0);
    });
});

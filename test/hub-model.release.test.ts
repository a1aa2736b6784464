/** An open language model that people know learns from text by the command alone. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { murmur as command } from '../packages/cli/test/murmur-process.ts';
import { fetchHubModel } from '../scripts/fetch-hub-model.ts';
import { seed } from './seed.ts';

const murmur = (...args: string[]): string =>
  execFileSync(process.execPath, [command, ...args], { encoding: 'utf8' });

test('A model from Hugging Face learns a text that it did not know', { timeout: 900_000 }, async (t) => {
  const model = await fetchHubModel().catch((error: Error) => error);
  if (model instanceof Error) return t.skip(`no model here: ${model.message.split('\n')[0]}`);
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-hub-model-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const store = join(directory, 'run');
  const text = join(directory, 'text.txt');
  const line = (_: unknown, index: number): string =>
    `The ${index}th gnome of Ottakring hides his ${index} spoons.`;
  writeFileSync(text, Array.from({ length: 300 }, line).join('\n'));
  murmur(
    ...['init', '--store', store, '--model', model, '--train', 'lora', `--seed=${seed}`],
    ...['--context', '32', '--batch', '2', '--steps', '4', '--rounds', '2'],
  );
  const measure = (): number => {
    const { bitsPerByte } = JSON.parse(
      murmur('eval', '--store', store, '--data', text, '--held-out', '--json'),
    ) as { bitsPerByte: number };
    return bitsPerByte;
  };
  const before = measure();
  murmur('start', '--store', store, '--data', text, '--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns');
  const after = measure();
  assert.ok(after < 0.9 * before, `${before} bits per byte before, ${after} after`);
  assert.match(
    murmur('generate', '--store', store, '--prompt', 'The 7th gnome', '--bytes', '20'),
    /^The 7th gnome/,
  );
});

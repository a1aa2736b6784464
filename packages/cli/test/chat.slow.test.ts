import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { textModel } from '@murmuration/peer';
import { readTokenizer } from '@murmuration/training';
import { writeChatTokenizer } from './conversing-run.ts';
import { murmur } from './murmur-process.ts';
import { foundSeededRun } from './seeded-run.ts';

const directory = mkdtempSync(join(tmpdir(), 'murmuration-chat-'));
after(() => rmSync(directory, { recursive: true, force: true }));

/** A chat at temperature 0, which says the same each time. */
const chat = (store: string, input: string, ...options: string[]) =>
  spawnSync(process.execPath, [murmur, 'chat', '--store', store, '--temperature', '0', ...options], {
    input,
    encoding: 'utf8',
    timeout: 120_000,
  });

test('murmur chat answers each line of a pipe, and a single question', async () => {
  const store = join(directory, 'run');
  const tokenizer = readTokenizer(writeChatTokenizer(directory));
  await foundSeededRun(store, textModel({ tokenizer, width: 32, layers: 1, heads: 2, context: 64 }));
  const piped = chat(store, 'what comes after 7?\n/new\nwhat comes after 7?\n');
  assert.equal(piped.status, 0, piped.stderr);
  const half = piped.stdout.slice(0, piped.stdout.length / 2);
  assert.ok(half.trim().length > 0);
  assert.equal(piped.stdout, half + half);
  assert.match(piped.stderr, /^— new conversation$/m);
  const once = chat(store, 'nobody reads this', '--once', 'what comes after 7?');
  assert.deepEqual([once.status, once.stdout], [0, half]);
  const long = chat(store, '', '--once', 'what comes after '.repeat(50));
  assert.equal(long.status, 1);
  assert.match(
    long.stderr,
    /^murmur: The prompt is too long: it has \d+ tokens, and the model's context length is 64\./m,
  );
});

test('murmur chat goes on with a text where the model has no form for conversations', async () => {
  const store = join(directory, 'bytes');
  await foundSeededRun(store, textModel({ width: 16, layers: 1, heads: 2, context: 16 }));
  const { status, stdout, ...said } = chat(store, '', '--once', 'Once upon a time');
  assert.equal(status, 0, said.stderr);
  assert.match(said.stderr, /no chat template, so it continues your text/);
  assert.ok(stdout.length > 16, stdout);
  assert.doesNotMatch(stdout.replaceAll('\n', ''), /\p{Cc}/u);
});

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { createRun, storeRun, textModel } from '@murmuration/peer';
import { openStore } from '@murmuration/store';
import { type ConversingRun, foundConversingRun } from './conversing-run.ts';
import { murmur } from './murmur-process.ts';

const directory = mkdtempSync(join(tmpdir(), 'murmuration-chat-'));
let run: ConversingRun;
before(async () => {
  run = await foundConversingRun(directory);
});
after(() => rmSync(directory, { recursive: true, force: true }));

/** A chat at temperature 0, which says the same each time. */
const chat = (store: string, input: string, ...options: string[]) =>
  spawnSync(process.execPath, [murmur, 'chat', '--store', store, '--temperature', '0', ...options], {
    input,
    encoding: 'utf8',
    timeout: 120_000,
  });

test('murmur chat answers each line of a pipe, and a single question', () => {
  const piped = chat(run.store, 'what comes after 7?\n/new\nwhat comes after 7?\n');
  assert.equal(piped.status, 0, piped.stderr);
  const half = piped.stdout.slice(0, piped.stdout.length / 2);
  assert.ok(half.trim().length > 0);
  assert.equal(piped.stdout, half + half);
  assert.match(piped.stderr, /^— new conversation$/m);
  const once = chat(run.store, 'nobody reads this', '--once', 'what comes after 7?');
  assert.deepEqual([once.status, once.stdout], [0, half]);
  const long = chat(run.store, '', '--once', 'what comes after '.repeat(50));
  assert.equal(long.status, 1);
  assert.match(
    long.stderr,
    /^murmur: The prompt is too long: it has \d+ tokens, and the model's context length is 64\./m,
  );
});

test('murmur chat goes on with a text where the model has no form for conversations', async () => {
  const store = join(directory, 'bytes');
  const folder = openStore({ directory: store });
  // Its first weights are drawn from the nonce, and some say at once that the text is over.
  const model = textModel({ width: 16, layers: 1, heads: 2, context: 16 });
  const created = createRun({
    name: 'bytes',
    nonce: '0'.repeat(32),
    founders: [folder.identity.peer],
    model,
  });
  folder.bindRun(created.runId);
  await storeRun(folder, created);
  folder.close();
  const { status, stdout, ...said } = chat(store, '', '--once', 'Once upon a time');
  assert.equal(status, 0, said.stderr);
  assert.match(said.stderr, /no chat template, so it continues your text/);
  assert.ok(stdout.length > 16, stdout);
  assert.doesNotMatch(stdout.replaceAll('\n', ''), /\p{Cc}/u);
});

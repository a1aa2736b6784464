import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { openStore } from '@murmuration/store';
import { runMurmur } from '../simulated-murmur.ts';

describe('murmur with a policy', () => {
  let directory = '';
  let store = '';
  const write = (policy: string): void => writeFileSync(join(store, 'policy.toml'), policy);
  const refused = async (...words: string[]): Promise<string> => {
    const { code, stderr } = await runMurmur(...words, '--store', store);
    assert.equal(code, 1, stderr);
    return stderr;
  };

  before(async () => {
    directory = mkdtempSync(join(tmpdir(), 'murmuration-policy-'));
    store = join(directory, 'peer');
    const tiny = ['--width', '32', '--layers', '1', '--heads', '2', '--context', '32'];
    assert.equal((await runMurmur('init', '--store', store, ...tiny)).code, 0);
  });
  after(() => rmSync(directory, { recursive: true, force: true }));

  test('what may leave is refused with the line that forbids it, and nothing is written', async () => {
    write('# what is allowed\nways = ["train"]\nruns = []\napprover = "J. Doe"\n');
    const out = join(directory, 'out');
    const line = /policy\.toml:2 \(ways = \["train"\]\)\. To change the policy, ask: J\. Doe/;
    assert.match(await refused('export', out), line);
    assert.match(await refused('export', `${out}.onnx`), line);
    assert.match(await refused('backup', `${out}.murmur`), line);
    assert.match(await refused('serve', '--listen', '0.0.0.0:0'), line);
    const text = join(directory, 'text.txt');
    writeFileSync(text, 'a line of text\n'.repeat(500));
    const options = ['--data', text, '--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns'];
    assert.match(
      await refused('start', ...options),
      /^murmur: Forbidden by policy: run bafk\w+ is not approved\. See .*:3 \(runs = \[\]\)/,
    );
    const folder = openStore({ directory: store, readOnly: true });
    assert.deepEqual(
      folder.sent().map(({ kind }) => kind),
      ['policy'],
    );
    folder.close();
  });

  test('what a file was made of is in the book', async () => {
    write('');
    const { code, stderr } = await runMurmur('backup', join(directory, 'one.murmur'), '--store', store);
    assert.equal(code, 0, stderr);
    const folder = openStore({ directory: store, readOnly: true });
    const made = folder.sent().find(({ kind }) => kind === 'backup');
    folder.close();
    assert.match(made?.name ?? '', /^one\.murmur \d+$/);
    assert.deepEqual([made?.to, (made?.bytes ?? 0) > 1_000], [[], true]);
  });

  test('a mistake in it stops commands, and murmur policy says what holds', async () => {
    write('hours = [20, 7]\nlicense = ["mit"]\n');
    for (const words of [['policy'], ['limits', '--hours', '21-6'], ['export', join(directory, 'out')]])
      assert.match(
        await refused(...words),
        /policy\.toml:2: unknown key "license" \(did you mean licences\?\)/,
      );
    write('hours = [20, 7]\nlicences = ["mit"]\n');
    assert.match(await refused('limits', '--hours', 'none'), /policy\.toml:1 \(hours = \[20, 7\]\)/);
    const { stdout } = await runMurmur('policy', '--store', store);
    assert.match(
      stdout,
      /^line 1 +trains from 20 to 7 o'clock only\nline 2 +only models with one of these licenses: mit$/m,
    );
  });
});

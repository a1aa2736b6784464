import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { type TestContext, test } from 'node:test';
import { cidOf, type PeerId } from '@murmuration/base';
import { openStore } from '@murmuration/store';
import { momentFromWords } from '../../src/words/moment-from-words.ts';
import { runMurmur } from '../murmur-process.ts';

function temporaryFolder(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-sent-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

const reader = '12D3KooWReader' as PeerId;

test('murmur sent sums votes up, and has a line with its hash for each delta', async (t) => {
  const directory = temporaryFolder(t);
  const store = openStore({ directory });
  const name = cidOf(Uint8Array.of(1));
  store.noteSpent(name, 1.25);
  store.noteSent({ kind: 'delta', name, bytes: 900, size: 900, to: reader, round: 7 });
  for (let vote = 0; vote < 30; vote++) store.noteSent({ kind: 'vote', bytes: 100 });
  store.close();
  const { stdout, code } = await runMurmur('sent', '--store', directory);
  assert.equal(code, 0);
  assert.match(stdout, /^vote +30 +3\.00 kB +all +votes on blocks$/m);
  assert.match(stdout, new RegExp(`delta +900 B +1 +7 +${name.slice(0, 16)} +1\\.25$`, 'm'));
  assert.ok(stdout.split('\n').every((line) => line.length <= 80));
  const [book, ...lines] = (await runMurmur('sent', '--store', directory, '--to', 'Reader', '--json')).stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>);
  assert.equal(book?.notedSince, 'always');
  assert.deepEqual(new Set(lines.map(({ kind }) => kind)), new Set(['delta', 'vote']));
  const others = await runMurmur('sent', '--store', directory, '--to', 'another', '--json');
  assert.doesNotMatch(others.stdout, /"delta"/);
});

test('murmur sent says from when on a folder of an earlier release has a book', async (t) => {
  const directory = temporaryFolder(t);
  openStore({ directory }).close();
  const ledger = new DatabaseSync(join(directory, 'ledger.sqlite'));
  ledger.exec('DROP TABLE sent; DROP TABLE readers; PRAGMA user_version = 1;');
  ledger.close();
  assert.match((await runMurmur('sent', '--store', directory)).stdout, /^The egress log is empty/);
  openStore({ directory }).close();
  assert.match((await runMurmur('sent', '--store', directory)).stdout, /since \d{4}-\d\d-\d\d \d\d:\d\d/);
});

test('momentFromWords reads how long ago, and dates', () => {
  const now = (): number => Date.UTC(2026, 2, 9, 12);
  assert.equal(momentFromWords('90min', now), Date.UTC(2026, 2, 9, 10, 30));
  assert.equal(momentFromWords('2026-03-09 14:05', now), new Date(2026, 2, 9, 14, 5).getTime());
  for (const bad of ['2x', '', '-3h', '2026-13-40', 'yesterday'])
    assert.throws(() => momentFromWords(bad, now), { code: 'commander.invalidArgument' });
});

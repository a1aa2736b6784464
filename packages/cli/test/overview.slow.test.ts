import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { murmur, runMurmur } from './murmur-process.ts';

function folderFor(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-overview-'));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

const overview = (cwd: string) =>
  spawnSync(process.execPath, [murmur], { cwd, encoding: 'utf8', timeout: 60_000 });

test('murmur without arguments says where the run of the folder stands, and what comes next', async (context) => {
  const folder = folderFor(context);
  const nothing = overview(folder);
  assert.equal(nothing.status, 0, nothing.stderr);
  assert.match(nothing.stdout, /no run in this directory yet[\s\S]*murmur init[\s\S]*murmur join/);

  const store = join(folder, 'murmuration-peer');
  const sizes = ['--width', '32', '--layers', '1', '--heads', '2', '--context', '32', '--batch', '2'];
  const founded = await runMurmur(
    'init',
    '--store',
    store,
    '--name',
    'birds',
    '--rounds',
    '2',
    '--no-closed',
    ...sizes,
  );
  assert.equal(founded.code, 0, founded.stderr);
  assert.match(overview(folder).stdout, /murmuration-peer: run created[\s\S]*murmur start/);

  const text = join(folder, 'text.txt');
  writeFileSync(text, 'A bird sings on the roof. '.repeat(200));
  const here = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-mdns'];
  const ended = await runMurmur('start', '--store', store, '--data', text, ...here);
  assert.equal(ended.code, 0, ended.stderr);
  assert.match(ended.stdout, /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ info rounds? 1\b.* certified/m);
  assert.match(ended.stdout, /^murmur1\w+$/m, 'the link has a line to itself');
  for (const place of [folder, store])
    assert.match(overview(place).stdout, /birds, the run is over, after round 2; peer stopped/);
});

test('murmur without arguments says so when a folder is damaged', (context) => {
  const folder = folderFor(context);
  mkdirSync(join(folder, 'broken'));
  writeFileSync(join(folder, 'broken', 'ledger.sqlite'), 'no database');
  const { status, stdout } = overview(folder);
  assert.equal(status, 0);
  assert.match(stdout, /broken: .*damaged/);
});

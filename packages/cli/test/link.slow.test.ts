import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { formatRunLink, formatRunWord, parseRunLink, RunError } from '@murmuration/run';
import { CliError } from '@murmuration/system/command';
import { readLinkArguments } from '../src/commands/join.ts';
import { runMurmur } from './simulated-murmur.ts';

const directory = mkdtempSync(join(tmpdir(), 'murmuration-link-'));
after(() => rmSync(directory, { recursive: true }));

test('init and link print one word, which carries address and secret', async () => {
  const store = join(directory, 'founder');
  const tiny = ['--width', '32', '--layers', '1', '--heads', '2', '--context', '32'];
  const address = '/ip4/203.0.113.7/tcp/4150';
  const init = await runMurmur('init', '--store', store, '--address', address, ...tiny);
  assert.equal(init.code, 0, init.stderr);
  const [, founded = ''] = /^link +(murmur1[A-Za-z0-9]+)$/m.exec(init.stdout) ?? [];
  const printed = await runMurmur('link', '--store', store);
  assert.equal(printed.stdout, `${founded}\n`, printed.stderr);
  const { peers, secret, runId } = parseRunLink(founded);
  assert.equal(secret?.length, 32);
  assert.ok(peers[0]?.startsWith(`${address}/p2p/`));
  const { link, word, reach } = JSON.parse((await runMurmur('link', '--store', store, '--json')).stdout) as {
    [key in 'link' | 'word' | 'reach']: string;
  };
  assert.deepEqual(
    [link, word, reach],
    [formatRunLink({ runId, peers, secret: secret as Uint8Array }), founded, 'public'],
  );
});

test('link says what to do while no address is known', async () => {
  const store = join(directory, 'new');
  const tiny = ['--width', '32', '--layers', '1', '--heads', '2', '--context', '32'];
  assert.equal((await runMurmur('init', '--store', store, ...tiny)).code, 0);
  const { code, stderr } = await runMurmur('link', '--store', store);
  assert.equal(code, 1);
  assert.match(stderr, /Run `murmur start` once/);
});

test('readLinkArguments takes the pieces of a word together, and tells what is no link', () => {
  const link = {
    runId: parseRunLink(`murmuration://${'bafkreigpax3mvylor6puinczyffvliiqmldefgbgshjtq3f6nuxx6d3dd4'}`)
      .runId,
    peers: ['/ip4/203.0.113.7/tcp/4150'],
  };
  const word = formatRunWord(link);
  assert.deepEqual(readLinkArguments([word.slice(0, 20), word.slice(20, 40), word.slice(40)]), link);
  for (const whole of [word, formatRunLink(link)])
    assert.throws(
      () => readLinkArguments([whole, '/home/me/texts']),
      (error) => error instanceof CliError && error.message.includes('--data <path>'),
    );
  assert.throws(() => readLinkArguments([word.slice(0, 20), 'texts']), RunError);
});

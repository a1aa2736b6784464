import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { type TestContext, test } from 'node:test';
import { disable, enable } from '@libp2p/logger';
import { createLog } from '@murmuration/network';
import { randomBytes } from './blob-memory.ts';
import { startPeers, until } from './peers.ts';

/** What is written to stderr from now on, without the times. */
function linesOnStderr(t: TestContext): string[] {
  const lines: string[] = [];
  t.mock.method(process.stderr, 'write', (text: string) => {
    lines.push(text.replace(/^\S+Z /, '').trimEnd());
    return true;
  });
  return lines;
}

test('createLog writes lines of the scopes that are enabled, and makes no others', (t) => {
  const lines = linesOnStderr(t);
  const log = createLog('test:one');
  const needless = (): string => assert.fail('nobody wants this line');
  log(needless);
  enable('murmuration:test:*');
  t.after(disable);
  log(() => 'first');
  createLog('other')(needless);
  disable();
  log(needless);
  assert.deepEqual(lines, ['murmuration:test:one first']);
});

test('createLog lets no text steer the terminal, or fill it', (t) => {
  const lines = linesOnStderr(t);
  enable('murmuration:*');
  t.after(disable);
  const log = createLog('test');
  log(() => 'a\u001b[2Jb\nc\u202ed %s %O');
  log(() => 'long '.repeat(10_000));
  assert.equal(lines[0], 'murmuration:test a\\u{1b}[2Jb\\u{a}c\\u{202e}d %s %O');
  assert.ok((lines[1] ?? '').length < 1_100, `a line of ${lines[1]?.length} characters`);
});

test('DEBUG makes a program log to stderr, with times, and leaves stdout alone', () => {
  const program = `import { createLog } from '@murmuration/network'; createLog('test')(() => 'seen');`;
  const run = (DEBUG: string): readonly string[] => {
    const { stdout, stderr } = spawnSync(
      process.execPath,
      ['--conditions=murmuration-source', '--input-type=module', '--eval', program],
      { cwd: import.meta.dirname, encoding: 'utf8', env: { ...process.env, DEBUG, DEBUG_COLORS: 'no' } },
    );
    return [stdout, stderr];
  };
  const [stdout, stderr = ''] = run('murmuration:*');
  assert.equal(stdout, '');
  assert.match(stderr, /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z murmuration:test seen\n$/);
  assert.deepEqual(run(''), ['', '']);
});

test('a node tells whom it dialled, what it heard and fetched, and why it ignored something', async (t) => {
  const lines = linesOnStderr(t);
  enable('murmuration:network:*');
  t.after(disable);
  const [first, second] = await startPeers(t, 2);
  assert.ok(second);
  second.judge = () => {
    throw new Error('no judge today');
  };
  await first.network.publish(Uint8Array.of(1, 2, 3));
  const cid = first.blobs.put(randomBytes(1_000, 'logged'));
  await second.network.fetchBlob(cid, { bytesMax: 1_000 });
  first.ledger.push(Uint8Array.of(7));
  await second.network.fetchEntries(first.network.peer, 0);
  const told = (pattern: RegExp): Promise<void> =>
    until(`a line like ${pattern}`, () => lines.some((line) => pattern.test(line)));
  const name = `…${first.network.peer.slice(-8)}`;
  await told(/^murmuration:network:dial given \/ip4\/127\.0\.0\.1\/tcp\/\d+\/p2p\/\w+: connected$/);
  await told(new RegExp(`^murmuration:network:peers ${name} is in this run$`));
  await told(
    new RegExp(`^murmuration:network:meeting ${name} observed this peer at /ip4/127\\.0\\.0\\.1/tcp/`),
  );
  await told(/^murmuration:network:gossip published 3 bytes to 1 neighbors$/);
  await told(
    new RegExp(
      `^murmuration:network:gossip 3 bytes by ${name} from ${name}: ignore, validation failed: no judge today$`,
    ),
  );
  await told(new RegExp(`^murmuration:network:blobs …${cid.slice(-8)}: 1000 bytes from ${name} in \\d+ ms$`));
  await told(new RegExp(`^murmuration:network:ledger ${name} sent 1 entries from 0, \\d+ bytes, \\d+ ms$`));
});

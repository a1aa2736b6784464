import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { CliError } from '@murmuration/system/command';
import { publishedFiles } from '../../src/demo/published-files.ts';
import { userCache } from '../../src/user-cache.ts';

const directory = mkdtempSync(join(tmpdir(), 'murmuration-published-'));
after(() => rmSync(directory, { recursive: true, force: true }));

function tarOf(path: string, text: string): Buffer {
  const header = Buffer.alloc(512);
  header.write(path);
  header.write(text.length.toString(8).padStart(11, '0'), 124);
  const body = Buffer.alloc(512);
  body.write(text);
  return Buffer.concat([header, body, Buffer.alloc(1024)]);
}

const archive = gzipSync(tarOf('package/read.me', 'hello'));
const wanted = {
  name: '@someone/text',
  version: '1.0.0',
  integrity: `sha512-${createHash('sha512').update(archive).digest('base64')}`,
};

/** Stands for npm: writes `bytes` where it is started, or fails. */
function npmThatWrites(name: string, bytes: Buffer | undefined): string {
  const program = join(directory, name);
  writeFileSync(`${program}.tgz`, bytes ?? '');
  writeFileSync(
    program,
    bytes
      ? `#!/bin/sh\ncp '${program}.tgz' someone-text.tgz\n`
      : '#!/bin/sh\necho "no way there" >&2\nexit 1\n',
  );
  chmodSync(program, 0o755);
  return program;
}

test('publishedFiles fetches a package once', async () => {
  const cache = join(directory, 'once');
  const fetched: string[] = [];
  const npm = npmThatWrites('good', archive);
  for (const time of ['first', 'second']) {
    const files = await publishedFiles(wanted, { cache, npm, onFetch: () => fetched.push(time) });
    assert.equal(files.get('package/read.me')?.toString(), 'hello');
  }
  assert.deepEqual(fetched, ['first']);
});

test('publishedFiles fetches again what was damaged on disk', async () => {
  const cache = join(directory, 'damaged');
  const npm = npmThatWrites('good', archive);
  await publishedFiles(wanted, { cache, npm });
  for (const file of readdirSync(cache)) writeFileSync(join(cache, file), 'damaged');
  const files = await publishedFiles(wanted, { cache, npm });
  assert.equal(files.get('package/read.me')?.toString(), 'hello');
});

test('publishedFiles refuses another package than the expected one, and keeps nothing of it', async () => {
  const cache = join(directory, 'another');
  const npm = npmThatWrites('other', gzipSync(tarOf('package/read.me', 'something else')));
  await assert.rejects(
    publishedFiles(wanted, { cache, npm }),
    (error) =>
      error instanceof CliError && error.code === 'not-fetched' && /expected .*sha512/.test(error.message),
  );
  assert.deepEqual(readdirSync(cache), []);
});

test('publishedFiles says what npm said', async () => {
  const cache = join(directory, 'offline');
  await assert.rejects(
    publishedFiles(wanted, { cache, npm: npmThatWrites('bad', undefined) }),
    /no way there/,
  );
  await assert.rejects(publishedFiles(wanted, { cache, npm: join(directory, 'none') }), /ENOENT/);
  assert.ok(existsSync(cache));
});

test('userCache is where each system keeps such files', () => {
  const posix = { env: {}, platform: 'linux' } as const;
  assert.equal(userCache(posix, '/home/someone'), '/home/someone/.cache/murmuration');
  assert.equal(
    userCache({ ...posix, env: { XDG_CACHE_HOME: '/cache' } }, '/home/someone'),
    '/cache/murmuration',
  );
  assert.match(
    userCache({ ...posix, platform: 'darwin' }, '/Users/someone'),
    /Library\/Caches\/murmuration$/,
  );
  assert.match(userCache({ env: { LOCALAPPDATA: 'C:' }, platform: 'win32' }, ''), /^C:.murmuration$/);
});

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { peerIdOf, sha256 } from '@murmuration/base';
import { AllowList, parseAllowList } from '../../src/connecting/allow-list.ts';
import { PeerError } from '../../src/errors.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-allow-'));
after(() => rmSync(folder, { recursive: true }));
const peerOf = (byte: number) => peerIdOf(sha256(Uint8Array.of(byte)));
const [anna, ben, cleo] = [peerOf(1), peerOf(2), peerOf(3)];

const says =
  (...words: readonly string[]) =>
  (error: unknown): boolean => {
    assert.ok(error instanceof PeerError, String(error));
    assert.equal(error.code, 'bad-settings');
    for (const word of words) assert.ok(error.message.includes(word), `${word} in: ${error.message}`);
    return true;
  };

test('parseAllowList reads ids, comments and blank lines', () => {
  const text = `# our laboratory\n\n${anna}\r\n  ${ben}\t# Ben's laptop\r\n#${cleo}`;
  assert.deepEqual(parseAllowList(text, 'friends'), new Set([anna, ben]));
  assert.deepEqual(parseAllowList('', 'friends'), new Set());
});

test('parseAllowList names the first line that is no peer id', () => {
  assert.throws(
    () => parseAllowList(`${anna}\n\n${ben} ${cleo}\nnobody`, 'friends'),
    says('friends, line 3', ben),
  );
  assert.throws(() => parseAllowList(`${anna}x`, 'friends'), says('friends, line 1', 'murmur id'));
});

test('AllowList reads what Windows saves, and the file anew when it has changed', () => {
  const path = join(folder, 'friends.txt');
  writeFileSync(path, `\ufeff${anna}\r\n`);
  const list = new AllowList(path);
  assert.deepEqual([list.has(anna), list.has(ben), list.refresh()], [true, false, false]);
  writeFileSync(path, `\ufeff${ben}\r\n${cleo}\r\n`, 'utf16le');
  assert.equal(list.refresh(), true);
  assert.deepEqual([list.has(anna), list.has(ben), list.has(cleo)], [false, true, true]);
});

test('AllowList keeps the list from before a mistake', () => {
  const path = join(folder, 'edited.txt');
  assert.throws(() => new AllowList(path), says('Cannot read the allowlist', path));
  writeFileSync(path, anna);
  const list = new AllowList(path);
  writeFileSync(path, `${anna}\n${ben.slice(0, 9)}`);
  assert.throws(() => list.refresh(), says('line 2'));
  assert.deepEqual([list.has(anna), list.size], [true, 1]);
  rmSync(path);
  assert.throws(() => list.refresh(), says(path));
  assert.throws(() => new AllowList(folder), PeerError);
});
